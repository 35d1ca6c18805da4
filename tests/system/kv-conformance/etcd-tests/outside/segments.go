package outside

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
)

// The formats are described by the server's classes Segment, Frame, RaftRecord and LoggedRequest.
const (
	sectorBytes        = 512
	frameHeadBytes     = 48
	frameStart         = "KVFR"
	frameEnd           = "KVFE"
	raftEntryHeadBytes = 6
	proposalHeadBytes  = 16
)

// record is an element of a frame: a request of a single server, or a change of the log of a member.
type record struct {
	index, term uint64
	content     []byte
}

// readSegment returns the records of all complete frames of a file.
func readSegment(file *os.File) (records []record, err error) {
	head := make([]byte, frameHeadBytes)
	for position := int64(sectorBytes); ; {
		if _, err = file.ReadAt(head, position); errors.Is(err, io.EOF) {
			return records, nil
		} else if err != nil || string(head[:len(frameStart)]) != frameStart {
			return records, err
		}
		length := int(binary.BigEndian.Uint32(head[16:]))
		body := make([]byte, length+len(frameEnd))
		if _, err = file.ReadAt(body, position+frameHeadBytes); err != nil || string(body[length:]) != frameEnd {
			return records, err
		}
		index, term := binary.BigEndian.Uint64(head[24:]), binary.BigEndian.Uint64(head[32:])
		for rest := body[:length]; len(rest) > 0; index++ {
			content, used := protowire.ConsumeBytes(rest)
			if used < 0 {
				return nil, fmt.Errorf("%s has a damaged frame at offset %d", file.Name(), position)
			}
			records, rest = append(records, record{index, term, content}), rest[used:]
		}
		position += int64(frameHeadBytes+len(body)+sectorBytes-1) / sectorBytes * sectorBytes
	}
}

// applySingle adds a record of a single server to the entries before it.
func applySingle(entries []*raftpb.Entry, next record) ([]*raftpb.Entry, error) {
	var request etcdserverpb.InternalRaftRequest
	if err := proto.Unmarshal(next.content, &request); err != nil {
		return nil, fmt.Errorf("entry %d is not a request: %w", next.index, err)
	}
	entry := &raftpb.Entry{Index: &next.index, Term: &next.term}
	// etcd's reader rejects requests that its model does not have. They become empty entries.
	if request.Put != nil || request.DeleteRange != nil || request.Txn != nil || request.Compaction != nil ||
		request.LeaseGrant != nil || request.LeaseRevoke != nil {
		entry.Data = next.content
	}
	return append(before(entries, next.index), entry), nil
}

// applyMember changes the entries of a member as its next record says, which is a RaftLogChange with one field.
func applyMember(entries []*raftpb.Entry, next record) ([]*raftpb.Entry, error) {
	const entryField, votersEntryField, cutAfterField, resetToField, ownerField = 1, 2, 3, 4, 5
	field, _, length := protowire.ConsumeField(next.content)
	if length < 0 {
		return nil, protowire.ParseError(length)
	}
	value := next.content[protowire.SizeTag(field):length]
	switch field {
	case entryField, votersEntryField:
		encoded, _ := protowire.ConsumeBytes(value)
		entry, err := parseRaftEntry(encoded[raftEntryHeadBytes:])
		if err != nil {
			return nil, err
		}
		return applySingle(entries, entry)
	case cutAfterField:
		lastKept, _ := protowire.ConsumeVarint(value)
		return before(entries, lastKept+1), nil
	case resetToField:
		// The member has received a snapshot. Its earlier entries remain a part of the history.
		nextIndex, _ := protowire.ConsumeVarint(value)
		return before(entries, nextIndex), nil
	case ownerField:
		return entries, nil
	}
	return nil, fmt.Errorf("record %d has the unknown field %d", next.index, field)
}

// parseRaftEntry reads SOFAJRaft's message PBLogEntry, which only has numbers and bytes.
func parseRaftEntry(message []byte) (entry record, err error) {
	const termField, indexField, dataField = 2, 3, 6
	for len(message) > 0 {
		field, _, length := protowire.ConsumeField(message)
		if length < 0 {
			return entry, protowire.ParseError(length)
		}
		value := message[protowire.SizeTag(field):length]
		switch field {
		case termField:
			entry.term, _ = protowire.ConsumeVarint(value)
		case indexField:
			entry.index, _ = protowire.ConsumeVarint(value)
		case dataField:
			data, _ := protowire.ConsumeBytes(value)
			entry.content = data[min(len(data), proposalHeadBytes):]
		}
		message = message[length:]
	}
	return entry, nil
}

func before(entries []*raftpb.Entry, index uint64) []*raftpb.Entry {
	for len(entries) > 0 && entries[len(entries)-1].GetIndex() >= index {
		entries = entries[:len(entries)-1]
	}
	return entries
}
