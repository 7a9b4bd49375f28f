package scenario

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/harness/input"
	"lostreply/harness/scenario/yaml"
)

// Proto is a .proto file, which describes gRPC services.
type Proto struct {
	At   yaml.Position
	File string
	// Methods are the methods of its services, in the order of the file.
	Methods []protoreflect.MethodDescriptor
}

// DecodeStrict reads the file's name.
func (p *Proto) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	p.At = dec.PositionOf(node)
	dec.Decode(node, &p.File)
}

// StrictSchema describes the file's name.
func (Proto) StrictSchema(*yaml.Generator) map[string]any { return map[string]any{"type": "string"} }

// read reads the methods from the file. Imported files are searched for in the file's folder and in all folders
// above, so users need not set an import path.
func (p *Proto) read(base string) error {
	path, err := filepath.Abs(filepath.Join(base, p.File))
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("no file %s (relative to %s)", p.File, base)
	}
	var folders []string
	for folder := filepath.Dir(path); ; folder = filepath.Dir(folder) {
		folders = append(folders, folder)
		if folder == filepath.Dir(folder) {
			break
		}
	}
	open := func(path string) (io.ReadCloser, error) {
		if err := input.Check(path); err != nil {
			return nil, err
		}
		return os.Open(path)
	}
	sources := protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: folders, Accessor: open})
	files, err := (&protocompile.Compiler{Resolver: sources}).Compile(context.Background(), filepath.Base(path))
	if err != nil {
		return err
	}
	services := files[0].Services()
	for i := range services.Len() {
		methods := services.Get(i).Methods()
		for j := range methods.Len() {
			p.Methods = append(p.Methods, methods.Get(j))
		}
	}
	return nil
}

// MethodPath returns the HTTP path of a gRPC method (gRPC over HTTP/2, "Requests").
func MethodPath(method protoreflect.MethodDescriptor) string {
	return "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
}

// addMethods adds a call for each method whose path no call of the service has. Methods of the same name share one
// call.
func (s *Service) addMethods() {
	var calls yaml.Map[Call]
	for _, method := range s.Proto.Methods {
		path, name := MethodPath(method), string(method.Name())
		if slices.ContainsFunc(s.Calls.Entries, func(call yaml.Entry[Call]) bool {
			return slices.Contains(call.Value.Post, path)
		}) {
			continue
		}
		index := slices.Index(calls.Names(), name)
		if index < 0 {
			index = calls.Len()
			calls.Entries = append(calls.Entries, yaml.Entry[Call]{At: s.Proto.At, Name: name, Value: Call{At: s.Proto.At}})
		}
		call := &calls.Entries[index].Value
		call.Post = append(call.Post, path)
	}
	for _, call := range calls.Entries {
		s.addCall(call)
	}
}
