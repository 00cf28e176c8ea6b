<?php
// The phpredis application of OutageMatrixIT, with default settings. Usage: outage.php PATH=PORTS...
// Each task has its own process. It connects anew after an error, as a new request would.

function connect(array $ports): Redis
{
    $redis = new Redis();
    $redis->connect("127.0.0.1", count($ports) > 1 ? findPrimary($ports) : (int) $ports[0]);
    return $redis;
}

function findPrimary(array $sentinels): int
{
    foreach ($sentinels as $port) {
        try {
            // The constructor took positional arguments before phpredis 6.
            $sentinel = version_compare(phpversion("redis"), "6", "<")
                ? new RedisSentinel("127.0.0.1", (int) $port)
                : new RedisSentinel(["host" => "127.0.0.1", "port" => (int) $port]);
            return (int) checked($sentinel->getMasterAddrByName("orders"))[1];
        } catch (RedisException $error) {
            $last = $error;
        }
    }
    throw $last;
}

// phpredis throws for some error replies, and returns false for the others.
function checked(mixed $reply): mixed
{
    return $reply === false ? throw new RedisException("the command returned false") : $reply;
}

function run(string $name, string $kind, array $ports): never
{
    $report = fn ($value) => print("$name $kind $value\n");
    $number = 0;
    $lastEntry = "0";
    $step = match ($kind) {
        "write" => function (Redis $redis) use ($name, $report, &$number) {
            checked($redis->rPush("$name/writes", ++$number));
            $report($number);
            usleep(100_000);
        },
        "job" => fn (Redis $redis) => $report(checked($redis->blPop(["$name/jobs"], 0)[1] ?? false)),
        "message" => fn (Redis $redis) => checked($redis->subscribe(["messages"], fn ($_, $channel, $text) => $report($text))),
        "entry" => function (Redis $redis) use ($report, &$lastEntry) {
            foreach (checked($redis->xRead(["entries" => $lastEntry], -1, 2000))["entries"] ?? [] as $lastEntry => $fields) {
                $report($fields["n"]);
            }
        },
    };
    while (true) {
        try {
            for ($redis = connect($ports); ; ) {
                $step($redis);
            }
        } catch (RedisException $error) {
            print("$name $kind-error {$error->getMessage()}\n");
            unset($redis, $error);
            usleep(500_000);
        }
    }
}

$children = [];
foreach (array_slice($argv, 1) as $argument) {
    [$path, $ports] = explode("=", $argument);
    foreach (["write", "job", "message", "entry"] as $kind) {
        $children[] = pcntl_fork() ?: run("phpredis/$path", $kind, explode(",", $ports));
    }
}
stream_get_contents(STDIN);
foreach ($children as $child) {
    posix_kill($child, SIGKILL);
}
