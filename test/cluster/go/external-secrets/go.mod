// The CRDs of external-secrets, taken from its module as they are: nothing of it is built or run.
module countersign.test/bed/external-secrets

go 1.27.0

require github.com/external-secrets/external-secrets v1.3.2 // only downloaded
