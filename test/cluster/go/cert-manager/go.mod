// The CRDs of cert-manager, taken from its module as they are: nothing of it is built or run.
module countersign.test/bed/cert-manager

go 1.27.0

require github.com/cert-manager/cert-manager v1.21.1 // only downloaded
