package kafka

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

// childVariable is the environment variable that makes this binary run as a kfake broker. Its value is the data
// directory, or empty to keep the data in memory.
const childVariable = "LOSTREPLY_KAFKA_DATA"

// classPathVariable is the environment variable for Apache Kafka's Java class path. If it is set, the real broker runs
// instead of kfake, so that tests without a sandbox can compare the two.
const classPathVariable = "LOSTREPLY_KAFKA_CLASSPATH"

const readyLine = "Kafka Server started" // as Apache Kafka says it

func init() { //nolint:gochecknoinits // so any binary that has this store can be its server, also that of a test
	folder, isChild := os.LookupEnv(childVariable)
	if !isChild {
		return
	}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.DefaultNumPartitions(1),
		kfake.DataDir(folder), kfake.GroupMaxSessionTimeout(30*time.Minute),
		kfake.ListenFn(func(string, string) (net.Listener, error) { return net.Listen("unix", store.ChildSocket) }))
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	cluster.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		switch request := request.(type) {
		case *kmsg.MetadataRequest:
			cluster.SleepControl(func() { // a topic that kfake makes by itself would not survive a crash
				for _, each := range request.Topics {
					if each.Topic != nil && cluster.TopicInfo(*each.Topic) == nil {
						_ = cluster.CreateTopic(*each.Topic, 1, nil) // the reply says if its name is invalid
					}
				}
			})
		case *kmsg.CreateTopicsRequest:
			for i := range request.Topics {
				request.Topics[i].ReplicationFactor = min(request.Topics[i].ReplicationFactor, 1)
			}
		}
		return nil, nil, false
	})
	fmt.Println(readyLine)
	select {}
}

// server is the broker's process.
type server struct {
	*store.Child
	isDurable bool
	address   string // of Apache Kafka; empty for kfake
}

// Restart starts the broker, and waits until it is ready.
func (s *server) Restart(ctx context.Context) error {
	self, err := os.Executable()
	if path := os.Getenv(classPathVariable); path != "" {
		err = s.launchApache(ctx, path)
	} else if err == nil {
		data := ""
		if s.isDurable {
			data = "data"
		}
		err = s.Launch(ctx, map[string]string{childVariable: data, "GOMAXPROCS": "1"}, self)
	}
	if err != nil {
		return err
	}
	ctx, cancel := realtime.WithDeadline(ctx, 5*time.Minute)
	defer cancel()
	err = s.WaitLine(ctx, realtime.Until, func(line process.Line) bool {
		return strings.Contains(line.Text, readyLine)
	})
	if ended := s.Err(); ended != nil {
		return ended
	}
	return err
}

const apacheSettings = `process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://%s,CONTROLLER://%s
controller.listener.names=CONTROLLER
controller.quorum.voters=1@%[2]s
log.dirs=data
broker.session.timeout.ms=2500
broker.heartbeat.interval.ms=500
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`

func (s *server) launchApache(ctx context.Context, classPath string) error {
	if s.address == "" {
		var addresses []any
		for range 2 {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return err
			}
			defer listener.Close()
			addresses = append(addresses, listener.Addr())
		}
		s.address = fmt.Sprint(addresses[0])
		settings := fmt.Appendf(nil, apacheSettings, addresses...)
		if err := os.WriteFile(filepath.Join(s.Folder, "settings"), settings, 0o600); err != nil {
			return err
		}
	}
	return s.Launch(
		ctx,
		map[string]string{"CLASSPATH": classPath, "JDK_JAVA_OPTIONS": "-XX:TieredStopAtLevel=1"},
		"sh",
		"-c",
		"{ test -d data || java kafka.tools.StorageTool format -t lostreplylostreplylosg -c settings; } && exec java kafka.Kafka settings",
	)
}

func (s *server) dial(ctx context.Context) (net.Conn, error) {
	if s.address != "" {
		return new(net.Dialer).DialContext(ctx, "tcp", s.address)
	}
	return s.Dial(ctx)
}
