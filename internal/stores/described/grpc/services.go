//go:build !whitewater_nogrpc

package grpc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/options"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/grpc/codes"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/whitewater-kv/whitewater/internal/program/rpc"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// services has the methods of a store by their names: "kv.Store/Get".
type services struct {
	fromFile bool
	methods  sync.Map
	streams  sync.Map // the methods that a target file can't describe
}

// all returns the methods that are known so far, in the order of their names.
func (s *services) all() (methods rpc.Methods) {
	for _, known := range []*sync.Map{&s.methods, &s.streams} {
		for _, method := range known.Range {
			methods = append(methods, method.(protoreflect.MethodDescriptor))
		}
	}
	slices.SortFunc(methods, func(a, b protoreflect.MethodDescriptor) int { return cmp.Compare(a.FullName(), b.FullName()) })
	return methods
}

// method finds a method, and asks the member for its service if there is no file.
func (s *services) method(ctx context.Context, member *transport, name string) (protoreflect.MethodDescriptor, error) {
	if _, known := s.methods.Load(name); !known && !s.fromFile {
		service, _, _ := strings.Cut(name, "/")
		if err := s.reflect(ctx, member, service); err != nil {
			return nil, err
		}
	}
	if method, known := s.methods.Load(name); known {
		return method.(protoreflect.MethodDescriptor), nil
	}
	var names []string
	for name := range s.methods.Range {
		names = append(names, name.(string))
	}
	slices.Sort(names)
	return nil, described.NotSent(fmt.Sprintf("unknown method %s; allowed: %s", name, strings.Join(names, ", ")))
}

// add adds the methods of some files. Imports that are missing usually only define options.
func (s *services) add(files *descriptorpb.FileDescriptorSet) error {
	linked, err := protodesc.FileOptions{AllowUnresolvable: true}.NewFiles(files)
	if err != nil {
		return err
	}
	for file := range linked.RangeFiles {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				method, known := service.Methods().Get(j), &s.methods
				if method.IsStreamingClient() || method.IsStreamingServer() {
					known = &s.streams
				}
				known.Store(string(service.FullName())+"/"+string(method.Name()), method)
			}
		}
	}
	return nil
}

// gather adds a file and those that it imports to a set. find returns nil for a file that is missing.
func gather(set *descriptorpb.FileDescriptorSet, name string, find func(string) (*descriptorpb.FileDescriptorProto, error)) error {
	if slices.ContainsFunc(set.File, func(file *descriptorpb.FileDescriptorProto) bool { return file.GetName() == name }) {
		return nil
	}
	file, err := find(name)
	if file == nil || err != nil {
		return err
	}
	set.File = append(set.File, file)
	for _, imported := range file.Dependency {
		if err := gather(set, imported, find); err != nil {
			return err
		}
	}
	return nil
}

func (s *services) compile(path string) error {
	if _, err := os.Stat(path); err != nil {
		return err
	}
	sources := &protocompile.SourceResolver{ImportPaths: []string{filepath.Dir(path)}, Accessor: openText}
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		sources.ImportPaths = append(sources.ImportPaths, filepath.Dir(dir))
	}
	var set descriptorpb.FileDescriptorSet
	err := gather(&set, filepath.Base(path), func(name string) (*descriptorpb.FileDescriptorProto, error) {
		found, err := protocompile.WithStandardImports(sources).FindFileByPath(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, nil
		case err != nil:
			return nil, err
		case found.Desc != nil:
			return protodesc.ToFileDescriptorProto(found.Desc), nil
		}
		return parse(name, found.Source)
	})
	if s.fromFile = true; err != nil {
		return err
	}
	return s.add(&set)
}

func openText(path string) (io.ReadCloser, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text := plaintext.Decode(data)
	if err := plaintext.Check(text); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return io.NopCloser(bytes.NewReader(text)), nil
}

func parse(name string, source io.Reader) (*descriptorpb.FileDescriptorProto, error) {
	tree, err := parser.Parse(name, source, reporter.NewHandler(nil))
	if err != nil {
		return nil, err
	}
	result, err := parser.ResultFromAST(tree, true, reporter.NewHandler(nil))
	if err != nil {
		return nil, err
	}
	_, err = options.InterpretUnlinkedOptions(result)
	return result.FileDescriptorProto(), err
}

// reflect asks a member for a service.
func (s *services) reflect(ctx context.Context, member *transport, service string) error {
	first, err := member.describe(ctx, &reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: service},
	})
	if err == nil && first == nil {
		err = described.NotSent("the store has no service " + service + "; a service name starts with its package name")
	}
	if err != nil {
		return err
	}
	var set descriptorpb.FileDescriptorSet
	err = gather(&set, first.GetName(), func(name string) (*descriptorpb.FileDescriptorProto, error) {
		file, err := member.describe(ctx, &reflection.ServerReflectionRequest{
			MessageRequest: &reflection.ServerReflectionRequest_FileByFilename{FileByFilename: name},
		})
		if file != nil {
			file.Name = &name
		}
		return file, err
	})
	if err != nil {
		return err
	}
	if err := s.add(&set); err != nil {
		return described.NotSent(err.Error())
	}
	return nil
}

// describe returns the file that a request asks for, or nil. Both versions of reflection have the same messages.
func (t *transport) describe(ctx context.Context, request proto.Message) (*descriptorpb.FileDescriptorProto, error) {
	for _, version := range []string{"v1", "v1alpha"} {
		var response reflection.ServerReflectionResponse
		err := t.call(ctx, "/grpc.reflection."+version+".ServerReflection/ServerReflectionInfo", true, request, &response)
		files, file := response.GetFileDescriptorResponse().GetFileDescriptorProto(), &descriptorpb.FileDescriptorProto{}
		switch {
		case status.Code(err) == codes.Unimplemented:
			continue
		case err != nil && status.Code(err) != codes.NotFound:
			return nil, described.NoConnection
		case len(files) == 0 || proto.Unmarshal(files[0], file) != nil:
			return nil, nil
		}
		return file, nil
	}
	return nil, described.NotSent("the store doesn't support gRPC reflection; name its .proto file in the proto field")
}
