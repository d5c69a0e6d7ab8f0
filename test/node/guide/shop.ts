// Creates the objects that the guide's examples name.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fateKey } from "../../cluster/fate-stages.ts";
import { busybox } from "../images.ts";
import { checkoutManifest } from "../installed/company.ts";

/** kwok plays its kubelet, unless it is dead. The taint keeps real containers away. */
const node = (name: string, label = "pool: kwok"): string => `apiVersion: v1
kind: Node
metadata: { name: ${name}, labels: { ${label} } }
spec: { taints: [{ key: kwok, effect: NoSchedule }] }
`;

const pod = (name: string, nodeName: string): string => `apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  nodeName: ${nodeName}
  tolerations: [{ operator: Exists }]
  terminationGracePeriodSeconds: 1
  containers: [{ name: app, image: "${busybox}", command: [sleep, "3600"] }]
`;

const deployment = (name: string, version: string): string =>
  checkoutManifest(version).replaceAll(": checkout", `: ${name}`);

const objects = [
  node("node-1"),
  node("dead-node", `${fateKey}: dead`),
  `${checkoutManifest("v1")}          command: [sh, -c, "echo listening; exec httpd -f -p 8080 -h /www"]\n`,
  `${deployment("worker", "v1")}      nodeSelector: { pool: kwok }\n      tolerations: [{ key: kwok }]\n`,
  ...["stuck-1", "stuck-2", "ledger-0"].map((name) => pod(name, "real-node")),
  "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: old, finalizers: [example.com/clean-up] }\n",
  pod("cart-0", "dead-node"),
];

export const password = "never-shown-7f3a9c";

export async function createShop({ cwd, run }): Promise<void> {
  mkdirSync(join(cwd, "blog/templates"), { recursive: true });
  const files = {
    "shop.yaml": objects.join("---\n"),
    "spare.yaml": node("node-2"),
    "blog/Chart.yaml": "apiVersion: v2\nname: blog\nversion: 1.0.0\n",
    "blog/values.yaml": "image: { tag: v1 }\n",
    "blog/templates/blog.yaml": deployment("blog", "{{ .Values.image.tag }}"),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  await run(`kubectl create namespace payments
kubectl -n shop create -f shop.yaml
helm -n shop install blog ./blog --set note=${password}
kubectl -n shop expose deployment blog --port 8080
kubectl -n shop create configmap settings --from-literal MODE=fast
kubectl -n shop create secret generic database --from-literal password=${password}
openssl req -x509 -newkey ed25519 -nodes -subj /CN=www.example.com -days 365 -keyout www.key -out www.crt
kubectl -n shop create secret tls www --cert www.crt --key www.key
kubectl -n shop create job report --image ${busybox} -- true
kubectl -n shop create cronjob nightly-load --image ${busybox} --schedule @yearly -- true
kubectl -n shop delete pod/cart-0 configmap/old --wait=false
kubectl -n shop rollout status deployment --timeout=2m
kubectl create -f spare.yaml`);
}
