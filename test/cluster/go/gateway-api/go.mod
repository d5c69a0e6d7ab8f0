// The CRDs of Gateway API, taken from its module as they are: nothing of it is built or run.
module countersign.test/bed/gateway-api

go 1.27.0

require sigs.k8s.io/gateway-api v1.4.0 // only downloaded
