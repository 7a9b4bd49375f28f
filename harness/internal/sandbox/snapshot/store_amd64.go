package snapshot

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"maps"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// image is a process, as the system calls and the bytes that rebuild it.
type image struct {
	// These say when it fits: see session.begin.
	Key          [sha256.Size]byte
	Origin       origin
	Began, Ended time.Duration
	Files        fileGuard
	Regions      []span

	// Map makes the regions, into which Pages are then written. Finish protects them, and rebuilds all else but the threads.
	Map, Finish script
	Pages       []pages
	Threads     []threadImage // the main one first

	// Draws has the results of getrandom(2) after the image was taken: see session.Draw.
	Draws [][]byte
}

// span is a range of addresses.
type span struct{ Start, End uint64 }

func (s span) size() uint64 { return s.End - s.Start }

func (s span) overlaps(other span) bool { return s.Start < other.End && other.Start < s.End }

// pages is a range of a process's memory whose content is at an offset in the store.
type pages struct {
	Span   span
	Offset int64
}

// store is the file of Images. It has the pages of all images, then the index, and then the offset of that.
type store struct {
	index
	file    *os.File
	size    int64  // of the pages so far, while recording
	content []byte // nil while recording
}

type index struct {
	Images map[string]*image // by process.imageName
	// PIDs has the IDs of the processes that have an image, and of their ancestors, by process.position.
	PIDs map[string]int
}

func openStore(path string, records bool) (*store, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	s := &store{file: file, index: index{Images: map[string]*image{}, PIDs: map[string]int{}}}
	if records {
		return s, nil
	}
	info, err := file.Stat()
	if err == nil {
		s.content, err = unix.Mmap(int(file.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	offset := binary.NativeEndian.Uint64(s.content[len(s.content)-8:])
	if err := gob.NewDecoder(bytes.NewReader(s.content[offset:])).Decode(&s.index); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// add appends some pages, and returns their offset.
func (s *store) add(content []byte) (offset int64, err error) {
	offset = s.size
	s.size += int64(len(content))
	_, err = s.file.Write(content)
	return offset, err
}

// close ends the use of the store. After a recording, it first writes the index.
func (s *store) close() error {
	if s.content != nil {
		return errors.Join(unix.Munmap(s.content), s.file.Close())
	}
	s.prune()
	return errors.Join(gob.NewEncoder(s.file).Encode(s.index), binary.Write(s.file, binary.NativeEndian, s.size), s.file.Close())
}

// prune drops the IDs and random numbers that no image needs, so that those differ between runs.
func (x index) prune() {
	neededDraws := map[string]int{}
	for _, each := range x.Images {
		neededDraws[each.Origin.Image] = max(neededDraws[each.Origin.Image], each.Origin.Draws)
	}
	for name, each := range x.Images {
		each.Draws = each.Draws[:neededDraws[name]]
	}
	maps.DeleteFunc(x.PIDs, func(position string, _ int) bool {
		for name := range x.Images {
			if strings.HasPrefix(name, position+"/") || strings.HasPrefix(name, position+"#") {
				return false
			}
		}
		return true
	})
}
