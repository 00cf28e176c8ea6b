# The redis-rb application of OutageMatrixIT, with default settings. Usage: outage.rb PATH=PORTS...
require "redis"

class Application
  def initialize(path, ports)
    @name = "redis-rb/#{path}"
    @nodes = ports.split(",").map { |port| {host: "127.0.0.1", port: port.to_i} }
  end

  def start
    number = 0
    repeat("write") do |redis|
      redis.rpush("#{@name}/writes", number += 1)
      report("write", number)
      sleep 0.1
    end
    repeat("job") { |redis| report("job", redis.blpop("#{@name}/jobs").last) }
    repeat("message") do |redis|
      redis.subscribe("messages") { |on| on.message { |_, text| report("message", text) } }
    end
    last_entry = "0"
    repeat("entry") do |redis|
      redis.xread("entries", last_entry, block: 2000).fetch("entries", []).each do |id, fields|
        last_entry = id
        report("entry", fields["n"])
      end
    end
  end

  private

  def report(kind, value) = $stdout.syswrite("#{@name} #{kind} #{value}\n")

  def repeat(kind)
    Thread.new do
      redis = Redis.new(@nodes.one? ? @nodes.first : {name: "orders", sentinels: @nodes})
      loop do
        yield redis
      rescue Redis::BaseError, RedisClient::Error => error
        report("#{kind}-error", error.message)
        sleep 0.5
      end
    end
  end
end

ARGV.each { |argument| Application.new(*argument.split("=")).start }
$stdin.read
