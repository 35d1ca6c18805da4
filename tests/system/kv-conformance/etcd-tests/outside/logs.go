package outside

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/zap"

	"go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/raft/v3/raftpb"
)

// A segment is only deleted when it is full, after hundreds of syncs.
const logPollInterval = 50 * time.Millisecond

var segmentName = regexp.MustCompile(`^[0-9a-f]{16}-[0-9a-f]{16}\.log$`)

// Logs has the whole logs of the members of a cluster. The validators need every request from the start, but a server
// deletes old segments. So each segment is opened while it exists.
type Logs struct {
	t       *testing.T
	cluster *e2e.EtcdProcessCluster

	mutex sync.Mutex
	// The segments of each member by their paths, which sort in the order of the log.
	segments []map[string]*os.File
}

// KeepLogs follows the logs of a cluster until the test ends. It must be called before the traffic starts.
func KeepLogs(t *testing.T, cluster *e2e.EtcdProcessCluster) *Logs {
	logs := &Logs{t: t, cluster: cluster}
	for range cluster.Procs {
		logs.segments = append(logs.segments, map[string]*os.File{})
	}
	go func() {
		for t.Context().Err() == nil && !*reference {
			logs.openSegments()
			time.Sleep(logPollInterval)
		}
	}()
	return logs
}

// Errors are ignored, since files come and go. The merge of the logs fails if entries are missing.
func (l *Logs) openSegments() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for i, member := range l.cluster.Procs {
		segments := l.segments[i]
		_ = filepath.WalkDir(member.Config().DataDirPath, func(path string, _ fs.DirEntry, _ error) error {
			if !segmentName.MatchString(filepath.Base(path)) {
				return nil
			}
			if known := segments[path]; known != nil {
				if !isReplaced(known) {
					return nil
				}
				clear(segments) // They belong to the predecessor of this member.
			}
			if file, err := os.Open(path); err == nil {
				segments[path] = file
			}
			return nil
		})
	}
}

func isReplaced(file *os.File) bool {
	opened, err := file.Stat()
	current, currentErr := os.Stat(file.Name())
	return err == nil && currentErr == nil && !os.SameFile(opened, current)
}

// PersistedRequests returns the requests in the logs, in order. The members must have ended. Each log is written in
// etcd's format, so that etcd's own code merges them and translates the requests.
func (l *Logs) PersistedRequests(lg *zap.Logger) ([]model.EtcdRequest, error) {
	if *reference {
		return report.PersistedRequestsCluster(lg, l.cluster)
	}
	l.openSegments()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var directories []string
	for _, segments := range l.segments {
		entries, err := l.read(segments)
		if err != nil {
			return nil, err
		}
		directory := l.t.TempDir()
		converted, err := wal.Create(lg, datadir.ToWALDir(directory), nil)
		if err != nil {
			return nil, err
		}
		if err = errors.Join(converted.Save(&raftpb.HardState{}, entries), converted.Close()); err != nil {
			return nil, err
		}
		directories = append(directories, directory)
	}
	return report.PersistedRequests(lg, directories)
}

func (l *Logs) read(segments map[string]*os.File) (entries []*raftpb.Entry, err error) {
	if len(l.segments) == instances {
		return readDatabase()
	}
	apply := applyMember
	if len(l.segments) == 1 {
		apply = applySingle
	}
	for _, path := range slices.Sorted(maps.Keys(segments)) {
		records, err := readSegment(segments[path])
		if err != nil {
			return nil, err
		}
		for _, next := range records {
			if entries, err = apply(entries, next); err != nil {
				return nil, err
			}
		}
	}
	return entries, nil
}
