# A Sidekiq producer or worker of OutageMatrixIT, with default settings. Usage: outage_sidekiq.rb ROLE CLIENT PORTS
# The worker is Sidekiq's own command, which loads this file again as its application.
unless defined?(Sidekiq::CLI)
  ROLE, CLIENT, PORTS = ARGV
  if ROLE == "worker"
    require "sidekiq/cli"
    Sidekiq::CLI.instance.parse(["--require", File.expand_path(__FILE__), "--queue", CLIENT])
    Sidekiq::CLI.instance.run
    exit
  end
end
require "sidekiq"

def report(kind, value) = $stdout.syswrite("#{CLIENT} #{kind} #{value}\n")

class Work
  include Sidekiq::Job
  sidekiq_options queue: CLIENT

  def perform(number)
    report("job", number)
    sleep 0.8
  end
end

nodes = PORTS.split(",").map { |port| {host: "127.0.0.1", port: port.to_i} }
Sidekiq.default_configuration.redis = nodes.one? ? {url: "redis://127.0.0.1:#{PORTS}"} : {name: "orders", sentinels: nodes}

if ROLE == "producer"
  1.step do |number|
    begin
      Work.perform_async(number)
      report("write", number)
    rescue RedisClient::Error => error
      report("write-error", error.message)
    end
    sleep 0.25
  end
end
