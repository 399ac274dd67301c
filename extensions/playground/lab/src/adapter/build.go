//go:build ignore

// Build-raft compiles a solution to the Raft lab of MIT 6.5840 (formerly 6.824) for Faultscope's playground:
//
//	go run build-raft.go LAB_FOLDER [--output raft.wasm]
//
// It copies the packages that the solution needs into a temporary module, where an adapter replaces the course's network
// and tests. It changes no file in the lab folder. Faultscope is not affiliated with the course.
//
// It may run within the lab's module, whose language version can be 1.15.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"
)

// The adapter's files, by path. Its packages import each other as adapterPath + NAME.
var adapter = map[string]string{}

const (
	moduleName  = "lab"
	adapterPath = moduleName + "/faultscope/"
	// The most errors of the compiler that are quoted.
	maxErrors = 3
)

var (
	// The declarations by which the course's test harness is recognised in the solution's package.
	harnessPattern = regexp.MustCompile(`(?m)^(func (make_config|makeTest|newRfsrv|NewRfsrv)\(|type (rfsrv|Rfproxy|TesterProxy) )`)
	modulePattern  = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)"?`)
	versionPattern = regexp.MustCompile(`(?m)^go\s+\S+`)
	// The course's parameters of Make, followed by any that a caller may omit.
	makePattern = regexp.MustCompile(`^\[\]\*\w+\.ClientEnd, int, \*(\w+\.)?Persister, chan(<-)? (\w+\.)?ApplyMsg(, \.\.\..*)?$`)
)

// build is the state of copying a solution.
type build struct {
	// The folder with go.mod, or else the parent of the solution's package.
	root string
	// The text of go.mod, and its module's name. Both may be empty.
	goMod, module string
	// The folder of the solution's package.
	solution string
	// The temporary module.
	target string
	copied map[string]bool
	// The imports that are neither standard nor in the lab folder.
	libraries map[string]bool
	// The text of the files that were left out.
	harness string
	// The types of the parameters of Make, and where it is declared.
	makeParameters, makePosition string
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}

func run(args []string) error {
	output := "raft.wasm"
	if len(args) == 3 && args[1] == "--output" {
		output = args[2]
	} else if len(args) != 1 || strings.HasPrefix(args[0], "-") {
		return errors.New("usage: go run build-raft.go LAB_FOLDER [--output raft.wasm]")
	}
	if err := checkOutput(output); err != nil {
		return err
	}
	solution, err := findSolution(args[0])
	if err != nil {
		return err
	}
	target, err := os.MkdirTemp("", "build-raft")
	if err != nil {
		return err
	}
	defer os.RemoveAll(target)
	b := &build{target: target, copied: map[string]bool{}, libraries: map[string]bool{}}
	if b.solution, err = filepath.Abs(solution); err != nil {
		return err
	}
	b.findModule()
	if err := b.assemble(); err != nil {
		return err
	}
	if err := b.compile(output); err != nil {
		return err
	}
	fmt.Printf("Built %s from %s.\nDrop it on the playground's Raft challenge.\n", output, filepath.Join(solution, "raft.go"))
	return nil
}

// checkOutput fails if output is a file that holds anything but an earlier build, which names the adapter's packages.
func checkOutput(output string) error {
	if info, err := os.Stat(output); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	content, err := os.ReadFile(output)
	if err != nil {
		return err
	}
	if bytes.HasPrefix(content, []byte("\x00asm")) && bytes.Contains(content, []byte(adapterPath)) {
		return nil
	}
	return fmt.Errorf("cannot write %s: it exists, and is not an earlier build; choose another name, or delete it first", output)
}

// findSolution returns the folder of the raft.go that is least deep within folder.
func findSolution(folder string) (string, error) {
	if _, err := os.Stat(folder); err != nil {
		return "", err
	}
	if filepath.Base(folder) == "raft.go" {
		return filepath.Dir(folder), nil
	}
	for level := []string{folder}; len(level) > 0; {
		var found, next []string
		for _, folder := range level {
			// A folder that cannot be read has no solution that could be built.
			entries, _ := os.ReadDir(folder)
			for _, entry := range entries {
				if entry.Name() == "raft.go" {
					found = append(found, folder)
				} else if entry.IsDir() && entry.Name() != "vendor" && !strings.HasPrefix(entry.Name(), ".") {
					next = append(next, filepath.Join(folder, entry.Name()))
				}
			}
		}
		// A student's copies have other names than the course's folder.
		var usual []string
		for _, folder := range found {
			if name := filepath.Base(folder); name == "raft" || name == "raft1" {
				usual = append(usual, folder)
			}
		}
		if len(usual) > 0 {
			found = usual
		}
		if len(found) == 1 {
			return found[0], nil
		} else if len(found) > 1 {
			return "", fmt.Errorf("several folders have a raft.go; name one of them: %s", strings.Join(found, ", "))
		}
		level = next
	}
	return "", fmt.Errorf("%s has no raft.go; name the folder of your lab, which has src/raft1/raft.go or src/raft/raft.go", folder)
}

func (b *build) findModule() {
	b.root = filepath.Dir(b.solution)
	for folder := b.solution; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		text, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
		if match := modulePattern.FindSubmatch(text); match != nil {
			b.root, b.goMod, b.module = folder, string(text), string(match[1])
			return
		}
	}
}

// assemble fills the temporary module.
func (b *build) assemble() error {
	solution, err := b.copyPackage(b.solution)
	if err != nil {
		return err
	}
	if !makePattern.MatchString(b.makeParameters) {
		const expected = "Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg)"
		if b.makePosition == "" {
			return fmt.Errorf("%s has no function Make; restore the course's %s", b.solution, expected)
		}
		return fmt.Errorf("%s: Make takes (%s); restore the course's %s", b.makePosition, b.makeParameters, expected)
	}
	// Tests that take snapshots show whether the solution expects this call. It may have the method although it does not.
	isConditional := !strings.Contains(b.harness, ".Snapshot(") || strings.Contains(b.harness, ".CondInstallSnapshot(")
	files := map[string]string{"main.go": fmt.Sprintf(
		"package main\n\nimport (\n\tsolution %q\n\t%q\n)\n\nfunc main() { server.Run(solution.Make, %t) }\n",
		solution, adapterPath+"server", isConditional)}
	for name, text := range adapter {
		files["faultscope/"+name] = text
	}
	// The version decides whether closures share loop variables. Without go.mod, they do.
	version := versionPattern.FindString(b.goMod)
	if version == "" {
		version = "go 1.21"
	}
	files["go.mod"] = "module " + moduleName + "\n\n" + version + "\n"
	// Otherwise Go might download the libraries of the course's tests.
	if len(b.libraries) > 0 && b.goMod != "" {
		files["go.mod"] = modulePattern.ReplaceAllString(b.goMod, "module "+moduleName)
	}
	for name, text := range files {
		if err := b.write(name, text); err != nil {
			return err
		}
	}
	if len(b.libraries) > 0 {
		return b.copyLibraries()
	}
	return nil
}

// copyLibraries copies go.sum and the folder vendor, where they exist.
func (b *build) copyLibraries() error {
	for _, name := range []string{"go.sum", "vendor"} {
		err := fs.WalkDir(os.DirFS(b.root), name, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := os.ReadFile(filepath.Join(b.root, name))
			if err != nil {
				return err
			}
			return b.write(name, string(text))
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (b *build) write(name, text string) error {
	file := filepath.Join(b.target, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}

// copyPackage copies a package and those that it imports, without tests. It returns the copy's import path.
func (b *build) copyPackage(folder string) (string, error) {
	relative, err := filepath.Rel(b.root, folder)
	if err != nil {
		return "", err
	}
	// The module's own folder has the adapter's main package.
	name := path.Join("src", strings.ReplaceAll(filepath.ToSlash(relative), "..", "up"))
	if b.copied[name] {
		return moduleName + "/" + name, nil
	}
	b.copied[name] = true
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		if file := entry.Name(); err == nil && strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") &&
			!strings.HasPrefix(file, ".") && !strings.HasPrefix(file, "_") {
			err = b.copyFile(filepath.Join(folder, file), path.Join(name, file))
		}
	}
	return moduleName + "/" + name, err
}

// copyFile copies a source file with new import paths. Every line keeps its number.
func (b *build) copyFile(file, name string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	text, isSolution := string(data), filepath.Dir(file) == b.solution
	if isSolution && filepath.Base(file) != "raft.go" && harnessPattern.MatchString(text) {
		b.harness += text
		return nil
	}
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, file, text, 0)
	if err != nil {
		return fmt.Errorf("%v; fix this error and build again", err)
	}
	for _, declaration := range tree.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && isSolution && function.Recv == nil && function.Name.Name == "Make" {
			b.makeParameters = parameterTypes(function)
			b.makePosition = fmt.Sprintf("%s:%d", file, positions.Position(function.Pos()).Line)
		}
	}
	replace := func(start, end token.Pos, replacement string) {
		text = text[:positions.Position(start).Offset] + replacement + text[positions.Position(end).Offset:]
	}
	for index := len(tree.Imports) - 1; index >= 0; index-- {
		literal := tree.Imports[index].Path
		resolved, err := b.resolve(literal.Value[1:len(literal.Value)-1], filepath.Dir(file))
		if err != nil {
			return err
		}
		replace(literal.Pos(), literal.End(), strconv.Quote(resolved))
	}
	replace(tree.Name.End(), tree.Name.End(), fmt.Sprintf("; import _ %q", adapterPath+"stdio"))
	return b.write(name, text)
}

func parameterTypes(function *ast.FuncDecl) string {
	var list []string
	for _, field := range function.Type.Params.List {
		for index := 0; index == 0 || index < len(field.Names); index++ {
			list = append(list, types.ExprString(field.Type))
		}
	}
	return strings.Join(list, ", ")
}

// resolve returns the path in the temporary module of a package that folder imports.
func (b *build) resolve(importPath, folder string) (string, error) {
	name := path.Base(importPath)
	if name == "labrpc" || name == "tester1" {
		return adapterPath + name, nil
	}
	// Until 2020, imports are relative, or start at the folder src.
	isLocal, local := true, filepath.Join(b.root, importPath)
	if strings.HasPrefix(importPath, ".") {
		local = filepath.Join(folder, importPath)
	} else if b.module != "" {
		isLocal = strings.HasPrefix(importPath+"/", b.module+"/")
		local = filepath.Join(b.root, strings.TrimPrefix(importPath, b.module))
	}
	if _, err := os.Stat(local); isLocal && err == nil {
		return b.copyPackage(local)
	}
	if name == "labgob" || name == "raftapi" {
		return adapterPath + name, nil
	}
	if isLocal && b.module != "" || strings.HasPrefix(importPath, ".") {
		return "", fmt.Errorf("%s imports %s, but the folder %s is missing; restore it, or remove the import", folder, importPath, local)
	}
	if strings.Contains(strings.Split(importPath, "/")[0], ".") {
		b.libraries[importPath] = true
	}
	return importPath, nil
}

// compile builds the temporary module. Equal sources give equal files, so that a link can name one by its digest.
func (b *build) compile(output string) error {
	command := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", "raft.wasm", ".")
	command.Dir = b.target
	// No value is empty, because Go would then use the one saved by "go env -w".
	command.Env = append(os.Environ(),
		"GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GO111MODULE=on", "GOWORK=off", "GOFLAGS=-trimpath")
	log, err := command.CombinedOutput()
	if err != nil {
		return b.explain(string(log), err)
	}
	binary, err := os.ReadFile(filepath.Join(b.target, "raft.wasm"))
	if err != nil {
		return err
	}
	if err := os.WriteFile(output, binary, 0o644); err != nil {
		return fmt.Errorf("%v; give --output a file in a folder that exists and is writable", err)
	}
	return nil
}

// explain turns the compiler's output into one line that says what to do.
func (b *build) explain(log string, failure error) error {
	if strings.Contains(log, "unsupported GOOS/GOARCH") {
		return errors.New("this Go cannot build for WASI; install Go 1.21 or later from https://go.dev/dl")
	}
	var lines []string
	for _, line := range strings.Split(filepath.ToSlash(log), "\n") {
		if line == "" || strings.ContainsAny(line[:1], "#\t") || strings.HasPrefix(line, "go: downloading") {
			continue
		}
		if strings.HasPrefix(line, "src/") {
			line = filepath.ToSlash(b.root) + strings.TrimPrefix(line, "src")
		}
		if len(lines) < maxErrors {
			lines = append(lines, strings.TrimSuffix(line, "; to add it:"))
		}
	}
	if len(lines) == 0 {
		return fmt.Errorf("go build failed: %v", failure)
	}
	// The compiler names the package of its errors in a heading.
	isOfLibrary := !strings.Contains(log, "# "+moduleName)
	var libraries []string
	for library := range b.libraries {
		libraries = append(libraries, library)
	}
	if sort.Strings(libraries); isOfLibrary && len(libraries) > 0 {
		return fmt.Errorf("cannot use the libraries %s (%s); run `go mod tidy` and `go mod download` in %s, or remove the imports",
			strings.Join(libraries, ", "), lines[0], b.root)
	}
	return fmt.Errorf("%s; fix this and build again (the course's tests and their support files are left out)", strings.Join(lines, "; "))
}
