// Starts Argo CD's own repo server or its own application controller. The controller's command opens its metrics port on
// every address and has no flag against it, so this builds the controller as that command does and moves the port to loopback.
package main

import (
	"context"
	"os"
	"time"

	repoServer "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	commitclient "github.com/argoproj/argo-cd/v3/commitserver/apiclient"
	"github.com/argoproj/argo-cd/v3/controller"
	"github.com/argoproj/argo-cd/v3/controller/sharding"
	"github.com/argoproj/argo-cd/v3/pkg/apis/application/v1alpha1"
	appclientset "github.com/argoproj/argo-cd/v3/pkg/client/clientset/versioned"
	"github.com/argoproj/argo-cd/v3/pkg/ratelimiter"
	"github.com/argoproj/argo-cd/v3/reposerver/apiclient"
	"github.com/argoproj/argo-cd/v3/util/argo/normalizers"
	"github.com/argoproj/argo-cd/v3/util/cache"
	"github.com/argoproj/argo-cd/v3/util/cache/appstate"
	"github.com/argoproj/argo-cd/v3/util/errors"
	"github.com/argoproj/argo-cd/v3/util/kube"
	"github.com/argoproj/argo-cd/v3/util/settings"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

// Usage: `repo-server FLAGS…`, or `controller NAMESPACE REPO_SERVER_ADDRESS` with KUBECONFIG set.
func main() {
	if os.Args[1] == "controller" {
		runController(os.Args[2], os.Args[3])
		return
	}
	command := repoServer.NewCommand()
	command.SetArgs(os.Args[2:])
	errors.CheckError(command.Execute())
}

func runController(namespace, repoServerAddress string) {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	errors.CheckError(err)
	errors.CheckError(v1alpha1.SetK8SConfigDefaults(config))
	ctx, client := context.Background(), kubernetes.NewForConfigOrDie(config)
	manager := settings.NewSettingsManager(ctx, client, namespace)
	shards, err := sharding.GetClusterSharding(client, manager, "legacy", false)
	errors.CheckError(err)
	const resync, selfHealTimeout, repoErrorGrace = 2 * time.Minute, time.Second, 3 * time.Minute
	apps, err := controller.NewApplicationController(
		namespace, manager, client, appclientset.NewForConfigOrDie(config),
		apiclient.NewRepoServerClientset(repoServerAddress, 60, apiclient.TLSConfiguration{DisableTLS: true}),
		commitclient.NewCommitServerClientset("127.0.0.1:1"),
		appstate.NewCache(cache.NewCache(cache.NewInMemoryCache(time.Hour)), time.Hour),
		kube.NewKubectl(),
		resync, 0, 0, selfHealTimeout, nil, 0, 0, repoErrorGrace,
		0, 0, nil, nil, nil, // metrics
		20, false, shards, nil, ratelimiter.GetDefaultAppRateLimiterConfig(),
		false, false, normalizers.IgnoreNormalizerOpts{}, nil, false,
	)
	errors.CheckError(err)
	apps.GetMetricsServer().Addr = "127.0.0.1:0"
	apps.Run(ctx, 4, 4)
}
