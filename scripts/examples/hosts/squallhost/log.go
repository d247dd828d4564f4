package squallhost

import (
	"encoding/binary"
	"hash/crc32"
)

// Disk is what a Log needs of an Env, or of a node whose syncs block only one goroutine.
type Disk interface {
	Write(file string, data []byte)
	Sync(file string)
	Rename(file, to string)
	Remove(file string)
	SyncDirectory()
}

// Log is a file of records. After a power loss it holds the synced ones and possibly some of the
// next, each whole. It mistakes damage to synced data for its end, so do not declare `bit-flip`.
type Log struct {
	disk Disk
	file string
}

const (
	headerSize = 8 // A checksum and a length.
	nextSuffix = ".next"
)

// OpenLog creates or recovers a log, given Start.Files, and returns its records, which are durable.
func OpenLog(disk Disk, files map[string][]byte, file string) (*Log, [][]byte) {
	log, records := RecoverLog(disk, files, file)
	log.Replace(records...)
	return log, records
}

// RecoverLog is OpenLog for a caller that compacts at once. It must call Replace before it appends
// or relies on the records: after a kill or a failed sync, data can be readable but not durable.
func RecoverLog(disk Disk, files map[string][]byte, file string) (log *Log, records [][]byte) {
	if _, found := files[file+nextSuffix]; found {
		disk.Remove(file + nextSuffix)
	}
	// A bad record was never synced, so neither was anything after it.
	for data := files[file]; len(data) >= headerSize; {
		end := headerSize + uint64(binary.LittleEndian.Uint32(data[4:]))
		if end > uint64(len(data)) || crc32.ChecksumIEEE(data[4:end]) != binary.LittleEndian.Uint32(data) {
			break
		}
		records, data = append(records, data[headerSize:end:end]), data[end:]
	}
	return &Log{disk, file}, records
}

// Append writes records, which are durable after the next Sync.
func (l *Log) Append(records ...[]byte) { l.disk.Write(l.file, framed(records)) }

// Sync makes all records durable.
func (l *Log) Sync() { l.disk.Sync(l.file) }

// Replace atomically and durably replaces all records. No other call may overlap it.
func (l *Log) Replace(records ...[]byte) {
	next := l.file + nextSuffix
	l.disk.Write(next, framed(records))
	l.disk.Sync(next)
	l.disk.Rename(next, l.file)
	l.disk.SyncDirectory()
}

func framed(records [][]byte) []byte {
	size := 0
	for _, record := range records {
		size += headerSize + len(record)
	}
	data := make([]byte, size)
	rest := data
	for _, record := range records {
		end := headerSize + copy(rest[headerSize:], record)
		binary.LittleEndian.PutUint32(rest[4:], uint32(len(record)))
		// The checksum covers the length, so that zeros are no valid record.
		binary.LittleEndian.PutUint32(rest, crc32.ChecksumIEEE(rest[4:end]))
		rest = rest[end:]
	}
	return data
}

// AppendField adds a field of any length to a record.
func AppendField[T ~string | ~[]byte](record []byte, field T) []byte {
	return append(binary.AppendUvarint(record, uint64(len(field))), field...)
}

// TakeField removes the first field from a record, and returns it.
func TakeField(record *[]byte) []byte {
	size, begin := binary.Uvarint(*record)
	end := begin + int(size)
	field := (*record)[begin:end:end]
	*record = (*record)[end:]
	return field
}
