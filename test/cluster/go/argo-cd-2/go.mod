// The CRDs of the oldest Argo CD that the bot supports: nothing of it is built or run.
module countersign.test/bed/argo-cd-2

go 1.27.0

require github.com/argoproj/argo-cd/v2 v2.14.21 // only downloaded
