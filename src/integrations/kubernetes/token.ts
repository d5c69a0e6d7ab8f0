// Requests an expiring service account token (TokenRequest), bound to a Secret whose deletion revokes it.
import { canonicalJson } from "../../core/json/digest.ts";
import { textAt } from "../../core/json/json.ts";
import type { IssuedToken, TokenSpec } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import type { Endpoint } from "./connect.ts";

/**
 * Source: kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-request-v1. The server may cap the
 * lifetime (--service-account-max-token-expiration), so the expiry in its answer counts. No part of the answer goes
 * into a message.
 */
export async function requestToken(api: Api, endpoint: Endpoint, spec: TokenSpec): Promise<IssuedToken | Refusal> {
  const { namespace, serviceAccount, secret, expiresInSeconds } = spec;
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/serviceaccounts/${encodeURIComponent(serviceAccount)}/token`;
  const answer = await api.send({
    method: "POST",
    path,
    contentType: "application/json",
    body: canonicalJson({
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: {
        expirationSeconds: expiresInSeconds,
        boundObjectRef: { apiVersion: "v1", kind: "Secret", name: secret.name, uid: secret.uid },
      },
    }),
    deadlineMs: api.timing.callMs,
  });
  const body = api.bodyOf(answer, path);
  if (isRefusal(body)) return body;
  const token = textAt(body, "status", "token");
  const expiresAt = Date.parse(textAt(body, "status", "expirationTimestamp"));
  if (token === "" || Number.isNaN(expiresAt))
    return refuse(
      "cluster-rejects",
      `Cluster ${api.cluster} returned no token with an expiry.`,
      "Ask the cluster's admin whether its API server supports TokenRequest.",
    );
  return { token, expiresAt, ...endpoint };
}
