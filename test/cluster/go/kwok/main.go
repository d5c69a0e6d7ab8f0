// Serves a kubelet's exec endpoint with the streaming server that container runtimes use, and runs local processes.
// kwok uses the same server, but it reports no exit code and never closes standard input.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	utilexec "k8s.io/utils/exec"
)

type local struct{}

// Like a process in a container, this one goes on when its stream is cut.
func (local) ExecInContainer(_ context.Context, _, _, _ string, argv []string, stdin io.Reader, stdout, stderr io.WriteCloser, _ bool, _ <-chan remotecommand.TerminalSize, _ time.Duration) error {
	command := exec.Command(argv[0], argv[1:]...)
	command.Stdin, command.Stdout, command.Stderr = stdin, stdout, stderr
	err := command.Run()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return utilexec.CodeExitError{Err: err, Code: exit.ExitCode()}
	}
	return err
}

func serveExec(response http.ResponseWriter, request *http.Request) {
	options, err := remotecommand.NewOptions(request)
	if err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	fmt.Println("upgrade:", request.Header.Get("Upgrade"), request.Header.Get("Sec-WebSocket-Protocol"))
	argv := request.URL.Query()["command"]
	remotecommand.ServeExec(response, request, local{}, "", "", "", argv, options, time.Hour, time.Minute, remotecommand.SupportedStreamingProtocols)
}

// The arguments are the port, the certificate and its key.
func main() {
	routes := http.NewServeMux()
	routes.HandleFunc("/exec/", serveExec)
	routes.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServeTLS("127.0.0.1:"+os.Args[1], os.Args[2], os.Args[3], routes))
}
