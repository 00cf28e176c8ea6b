// The go-redis application of OutageMatrixIT, with default settings. Usage: outage PATH=PORTS...
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func connect(ports string) *redis.Client {
	var nodes []string
	for _, port := range strings.Split(ports, ",") {
		nodes = append(nodes, "127.0.0.1:"+port)
	}
	if len(nodes) > 1 {
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "orders", SentinelAddrs: nodes})
	}
	return redis.NewClient(&redis.Options{Addr: nodes[0]})
}

func start(name string, client *redis.Client) {
	ctx := context.Background()
	report := func(kind string, value any) { fmt.Println(name, kind, value) }
	repeat := func(kind string, step func() error) {
		for {
			if err := step(); err != nil && err != redis.Nil {
				report(kind+"-error", err)
				time.Sleep(500 * time.Millisecond)
			}
		}
	}

	number := 0
	go repeat("write", func() error {
		number++
		err := client.RPush(ctx, name+"/writes", number).Err()
		if err == nil {
			report("write", number)
			time.Sleep(100 * time.Millisecond)
		}
		return err
	})
	go repeat("job", func() error {
		job, err := client.BLPop(ctx, 0, name+"/jobs").Result()
		if err == nil {
			report("job", job[1])
		}
		return err
	})
	lastEntry := "0"
	go repeat("entry", func() error {
		streams, err := client.XRead(ctx, &redis.XReadArgs{Streams: []string{"entries", lastEntry}, Block: 2 * time.Second}).Result()
		for _, stream := range streams {
			for _, entry := range stream.Messages {
				lastEntry = entry.ID
				report("entry", entry.Values["n"])
			}
		}
		return err
	})
	for message := range client.Subscribe(ctx, "messages").Channel() {
		report("message", message.Payload)
	}
}

func main() {
	for _, argument := range os.Args[1:] {
		path, ports, _ := strings.Cut(argument, "=")
		go start("go-redis/"+path, connect(ports))
	}
	io.Copy(io.Discard, os.Stdin)
}
