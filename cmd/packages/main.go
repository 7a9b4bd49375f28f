// Command packages builds lostreply for each platform, and the packages for npm and Python that contain it. It
// publishes nothing:
//
//	go run ./cmd/packages 0.1.0
package main

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// platform is a build target, with its names in Go, npm and Python.
type platform struct {
	goos, goarch, cpu string
	wheelTags         []string // a static binary runs with any C library
}

var platforms = []platform{
	{"linux", "amd64", "x64", []string{"manylinux_2_17_x86_64", "musllinux_1_1_x86_64"}},
	{"linux", "arm64", "arm64", []string{"manylinux_2_17_aarch64", "musllinux_1_1_aarch64"}},
}

const summary = "Tests whether a job worker loses or repeats work when it crashes, or when a reply is lost"

//go:embed lostreply.sh
var launcher []byte

// plainVersion matches versions that npm and Python write the same way.
var plainVersion = regexp.MustCompile(`^\d+\.\d+\.\d+$`)

func main() {
	if len(os.Args) != 2 || !plainVersion.MatchString(os.Args[1]) {
		fmt.Fprintln(os.Stderr, "usage, in the checkout: go run ./cmd/packages VERSION    (such as 0.1.0)")
		os.Exit(2)
	}
	folder := filepath.Join("out", "packages")
	err := os.RemoveAll(folder) // so that no stale package gets published
	if err == nil {
		err = write(".", folder, os.Args[1], platforms)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// write builds the packages for the platforms: a folder for each npm package, and the Python wheels.
func write(checkout, folder, version string, platforms []platform) error {
	readme, err := os.ReadFile(filepath.Join(checkout, "README.md"))
	license, licenseErr := os.ReadFile(filepath.Join(checkout, "LICENSE"))
	if err := errors.Join(err, licenseErr); err != nil {
		return err
	}
	optional := map[string]string{}
	for _, p := range platforms {
		binary, err := build(checkout, version, p)
		if err != nil {
			return fmt.Errorf("build lostreply for %s/%s: %w", p.goos, p.goarch, err)
		}
		name := p.goos + "-" + p.cpu
		optional["@lostreply/"+name] = version
		err = errors.Join(
			writeNPMPackage(filepath.Join(folder, "npm", name), binary, license, map[string]any{
				"name": "@lostreply/" + name, "version": version, "license": "Apache-2.0",
				"description": "lostreply for " + name, "os": []string{p.goos}, "cpu": []string{p.cpu},
			}),
			writeWheel(folder, version, p.wheelTags, binary, readme, license))
		if err != nil {
			return err
		}
	}
	main := filepath.Join(folder, "npm", "lostreply")
	err = writeNPMPackage(main, launcher, license, map[string]any{
		"name": "lostreply", "version": version, "license": "Apache-2.0", "description": summary,
		"os": []string{"linux"}, "bin": "lostreply", "optionalDependencies": optional,
	})
	return errors.Join(err, os.WriteFile(filepath.Join(main, "README.md"), readme, 0o644))
}

// build returns a static binary, which runs without shared libraries.
func build(checkout, version string, p platform) ([]byte, error) {
	folder, err := os.MkdirTemp("", "lostreply-packages-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	binary := filepath.Join(folder, "lostreply")
	command := exec.Command("go", "build", "-trimpath", "-buildvcs=false",
		"-ldflags=-s -w -X main.version="+version, "-o", binary, "./cmd/lostreply")
	command.Dir = checkout
	command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+p.goos, "GOARCH="+p.goarch)
	if output, err := command.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, output)
	}
	return os.ReadFile(binary)
}

// writeNPMPackage writes the folder of a package that npm can publish.
func writeNPMPackage(folder string, program, license []byte, manifest map[string]any) error {
	text, err := json.MarshalIndent(manifest, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(
		os.MkdirAll(folder, 0o755),
		os.WriteFile(filepath.Join(folder, "package.json"), append(text, '\n'), 0o644),
		os.WriteFile(filepath.Join(folder, "LICENSE"), license, 0o644),
		os.WriteFile(filepath.Join(folder, "lostreply"), program, 0o755))
}
