// Starts Argo CD's own repo server, application controller or ApplicationSet controller. The controllers' commands listen on
// every address, so this builds them as those commands do, with ports on loopback or none. Only the List generator is offered:
// the others dial Git hosts and plugins.
package main

import (
	"context"
	"os"
	"time"

	"github.com/argoproj/argo-cd/v3/applicationset/controllers"
	"github.com/argoproj/argo-cd/v3/applicationset/generators"
	appsetmetrics "github.com/argoproj/argo-cd/v3/applicationset/metrics"
	"github.com/argoproj/argo-cd/v3/applicationset/utils"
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
	"github.com/argoproj/argo-cd/v3/util/db"
	"github.com/argoproj/argo-cd/v3/util/errors"
	"github.com/argoproj/argo-cd/v3/util/kube"
	"github.com/argoproj/argo-cd/v3/util/settings"
	"github.com/argoproj/argo-cd/v3/util/tls"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// Usage: `repo-server FLAGS…`, or `controller NAMESPACE REPO_SERVER_ADDRESS [APP_NAMESPACE…]` or `applicationsets NAMESPACE` with KUBECONFIG set.
func main() {
	switch os.Args[1] {
	case "controller":
		runController(os.Args[2], os.Args[3], os.Args[4:])
	case "applicationsets":
		runApplicationSets(os.Args[2])
	default:
		command := repoServer.NewCommand()
		command.SetArgs(os.Args[2:])
		errors.CheckError(command.Execute())
	}
}

func loadConfig() *rest.Config {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	errors.CheckError(err)
	errors.CheckError(v1alpha1.SetK8SConfigDefaults(config))
	return config
}

func runController(namespace, repoServerAddress string, appNamespaces []string) {
	config := loadConfig()
	ctx, client := context.Background(), kubernetes.NewForConfigOrDie(config)
	manager := settings.NewSettingsManager(ctx, client, namespace)
	shards, err := sharding.GetClusterSharding(client, manager, "legacy", false)
	errors.CheckError(err)
	const resync, selfHealTimeout, repoErrorGrace = 2 * time.Minute, time.Second, 3 * time.Minute
	apps, err := controller.NewApplicationController(
		namespace, manager, client, appclientset.NewForConfigOrDie(config),
		apiclient.NewRepoServerClientset(repoServerAddress, 60, tls.Configuration{DisableTLS: true}),
		commitclient.NewCommitServerClientset("127.0.0.1:1"),
		appstate.NewCache(cache.NewCache(cache.NewInMemoryCache(time.Hour)), time.Hour),
		kube.NewKubectl(),
		resync, 0, 0, selfHealTimeout, nil, 0, repoErrorGrace,
		0, 0, nil, nil, nil, // metrics
		20, false, shards, appNamespaces, ratelimiter.GetDefaultAppRateLimiterConfig(),
		false, false, normalizers.IgnoreNormalizerOpts{}, nil, false,
	)
	errors.CheckError(err)
	apps.GetMetricsServer().Addr = "127.0.0.1:0"
	apps.Run(ctx, 4, 4, 1)
}

func runApplicationSets(namespace string) {
	config := loadConfig()
	ctrl.SetLogger(klog.Background())
	errors.CheckError(v1alpha1.AddToScheme(scheme.Scheme))
	manager, err := ctrl.NewManager(config, ctrl.Options{Metrics: metricsserver.Options{BindAddress: "0"}})
	errors.CheckError(err)
	ctx, client := context.Background(), kubernetes.NewForConfigOrDie(config)
	clusters, err := settings.NewClusterInformer(client, namespace)
	errors.CheckError(err)
	go clusters.Run(ctx.Done())
	metrics := appsetmetrics.NewApplicationsetMetrics(
		utils.NewAppsetLister(manager.GetClient()), nil, func(*v1alpha1.ApplicationSet) bool { return true },
	)
	sets := &controllers.ApplicationSetReconciler{
		Generators:               map[string]generators.Generator{"List": generators.NewListGenerator()},
		Client:                   utils.NewCacheSyncingClient(manager.GetClient(), manager.GetCache()),
		Scheme:                   manager.GetScheme(),
		Recorder:                 manager.GetEventRecorderFor("applicationset-controller"),
		Renderer:                 &utils.Render{},
		Policy:                   v1alpha1.ApplicationsSyncPolicySync,
		EnablePolicyOverride:     true,
		KubeClientset:            client,
		ArgoDB:                   db.NewDB(namespace, settings.NewSettingsManager(ctx, client, namespace), client),
		ArgoCDNamespace:          namespace,
		ApplicationSetNamespaces: []string{namespace},
		Metrics:                  &metrics,
		ClusterInformer:          clusters,
	}
	errors.CheckError(sets.SetupWithManager(manager, false, 1))
	errors.CheckError(manager.Start(ctx))
}
