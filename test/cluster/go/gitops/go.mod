// The CRDs of Argo CD and Flux, taken from their modules as they are: nothing of them is built or run.
module countersign.test/bed/gitops

go 1.27.0

require (
	github.com/argoproj/argo-cd/v3 v3.5.13 // only downloaded
	github.com/fluxcd/kustomize-controller v1.9.6 // only downloaded
)
