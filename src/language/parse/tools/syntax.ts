// The names of kubectl and Helm, and their flags that take a value. `countersign ops` needs only these to split a line.

import type { Tool } from "./line.ts";

type Syntax = Pick<Tool, "names" | "valueFlags">;

export const kubectlSyntax: Syntax = {
  names: ["kubectl", "k", "kc", "oc"],
  valueFlags: `n namespace context cluster kubeconfig o output l selector c container f filename k kustomize since since-time tail
    sort-by field-selector to-revision revision replicas current-replicas timeout from image for types type grace-period L as
    as-group request-timeout v user server s token field-manager template chunk-size label-columns subresource raw`,
};

export const helmSyntax: Syntax = {
  names: ["helm"],
  valueFlags: `n namespace kube-context kubeconfig o output max m revision set set-string set-file set-json version f values
    timeout filter history-max l selector description repo post-renderer post-renderer-args set-literal labels
    name-template server-side cascade offset template time-format color colour burst-limit qps username password
    ca-file cert-file key-file keyring content-cache registry-config repository-cache repository-config
    kube-apiserver kube-as-user kube-as-group kube-ca-file kube-tls-server-name kube-token`,
};
