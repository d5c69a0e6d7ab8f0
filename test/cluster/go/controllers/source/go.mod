// The source of External Secrets. The module above replaces it with a copy, so its checksum is pinned here.
module countersign.test/bed/controllers/source

go 1.27.0

require github.com/external-secrets/external-secrets v0.20.4 // only downloaded
