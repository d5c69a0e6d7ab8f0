// The CRDs of Istio, taken from its module as they are: nothing of it is built or run.
module countersign.test/bed/istio

go 1.27.0

require istio.io/api v1.28.0 // only downloaded
