// Makes the real API server ask a bot's admission webhook about the writes in one namespace. The admin is exempt.
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { enforcementObjects } from "../../src/kubernetes/enforcement.ts";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import type { Teardown } from "./test-env.ts";

export const withWebhook = (config: string): string => config.replace("http:\n", "http:\n  admissionWebhook: true\n");

/** Ends TLS in front of the bot that listens on this port. */
export async function startWebhookIngress(t: Teardown, port: number): Promise<{ url: string; caPem: string }> {
  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "ingress", use: "server", ips: ["127.0.0.1"] }, validity);
  const ingress = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
    const answer = await fetch(`http://127.0.0.1:${port}/admission/production`, {
      method: "POST",
      body: await text(request),
    });
    response.writeHead(200, { "content-type": "application/json" }).end(await answer.text());
  });
  await once(ingress.listen(0, "127.0.0.1"), "listening");
  t.after(() => ingress.close().closeAllConnections());
  return { url: `https://127.0.0.1:${(ingress.address() as AddressInfo).port}`, caPem: authority.certificatePem };
}

export async function enforceByWebhook(
  t: Teardown,
  cluster: TestCluster,
  { namespace, port }: { namespace: string; port: number },
): Promise<void> {
  const { url, caPem } = await startWebhookIngress(t, port);
  const hook = enforcementObjects({
    cluster: "production",
    command: "/ops",
    namespaces: [namespace],
    accounts: [],
    onlyWarns: false,
    listed: [{ group: "", resource: "secrets" }],
    exempt: ["admin", "test-bed:kwok"],
    webhook: { url, caBundle: btoa(caPem) },
  }).at(-1);
  // With a name of its own: other tests share the cluster.
  await output(
    cluster.kubectlWithInput("admin", JSON.stringify({ ...hook, metadata: { name: namespace } }), "apply", "-f", "-"),
  );
  await until({ what: "the webhook", withinMs: 30_000 }, async () => {
    const probe = `-n ${namespace} create serviceaccount probe-${Date.now()} --as=probe --as-group=system:masters`;
    return (
      /No approved plan/.test(await output(cluster.kubectl("admin", ...probe.split(" "))).catch(String)) || undefined
    );
  });
}
