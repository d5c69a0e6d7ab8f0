// What each command of the guide's table must bring about. Ana types it, and checks the result with her own kubectl.
import assert from "node:assert/strict";
import { until } from "../../cluster/until.ts";
import { registry } from "../images.ts";
import { inTerminal, opensStream, throughPort } from "./streams.ts";

const lacksRight = /⛔|forbidden|may not|no permission|cannot list|not allowed/i;

const prints = (expected: RegExp) => async (company, command: string) =>
  assert.match(await company.run(command), expected);

const answers = (expected: RegExp) => async (company, command: string) => {
  await company.say(`ana: ${command}`);
  const answer = await company.waitFor(expected, 10_000);
  assert.doesNotMatch(answer, lacksRight);
};

const leaves =
  (objects: string, expected: RegExp, manifest = "") =>
  async (company, command: string) => {
    const typed = `${command.replace("registry.example", registry)} because the guide says so`;
    await company.change(manifest === "" ? typed : `${typed} < manifest.yaml`, manifest);
    const read = () => company.run(`kubectl -n shop get ${objects} --ignore-not-found -o yaml`);
    await until(
      { what: `${objects} with ${expected}`, withinMs: 15_000, everyMs: 3_000 },
      async () => expected.test(await read()) || undefined,
    );
  };

const runs = (expected: RegExp) => async (company, command: string) => {
  await company.approve(`ana: ${command.replace(" -- ", " because the guide says so -- ")}`);
  await company.waitFor(expected);
};

const checkout = "deployment/checkout";
const gone = /^$|\nitems: \[\]/;
const banner = "{ apiVersion: v1, kind: ConfigMap, metadata: { name: banner, namespace: shop }, data: { text: sale } }";

/** By the beginning of the command. */
const rows = {
  "kubectl get nodes": prints(/real-node.*persistentvolume/s),
  "kubectl -n shop logs": prints(/listening/),
  "/ops get nodes": answers(/real-node/),
  "/ops get pv": answers(/20Gi/),
  "/ops describe node": answers(/kwok/),
  "/ops status": answers(/shop/),
  "/ops logs": answers(/listening/),
  "/ops top": answers(/checkout/),
  "/ops diagnose": answers(/checkout/),
  "/ops capacity": answers(/node/),
  "/ops restart": leaves(checkout, /restartedAt/),
  "/ops scale": leaves(checkout, /readyReplicas: 2/),
  "/ops set image": leaves(checkout, /image: .*:v2/),
  "/ops rollback": leaves(checkout, /image: .*:v1/),
  "/ops set env": leaves(checkout, /value: debug/),
  "/ops set resources": leaves(checkout, /memory: 256Mi/),
  "/ops set config": leaves("configmap/settings", /MODE: safe/),
  "/ops apply": leaves("configmap/banner", /text: sale/, banner),
  "/ops delete job": leaves("job/report", gone),
  "/ops kubectl patch deployment": leaves(checkout, /minReadySeconds: 1/),
  "/ops kubectl label": leaves("service/blog", /team: web/),
  "/ops kubectl taint": leaves("node/node-1", /value: slow/),
  "/ops kubectl delete pod stuck": leaves("pods stuck-1 stuck-2", gone),
  "/ops kubectl delete pod cart-0": leaves("pod/cart-0", gone),
  "/ops kubectl patch configmap": leaves("configmap/old", gone),
  "/ops run": leaves("jobs", /name: nightly-load-/),
  "/ops cordon": leaves("node/node-1", /unschedulable: true/),
  "/ops drain": leaves("pods --field-selector spec.nodeName=node-1", gone),
  "/ops uncordon": leaves("nodes --field-selector spec.unschedulable=true", gone),
  "/ops helm list": answers(/blog/),
  "/ops helm history": answers(/deployed/),
  "/ops helm status": answers(/deployed/),
  "/ops helm upgrade": leaves("deployment/blog", /image: .*:v2/),
  "/ops helm rollback": leaves("deployment/blog", /image: .*:v1/),
  "/ops certificates": answers(/www/),
  "/ops secrets": answers(/database/),
  "/ops kubectl exec": opensStream("exec", inTerminal, /v1 on \/dev\/pts/),
  "/ops kubectl port-forward": opensStream("portforward", throughPort, /^v1/m),
  "/ops kubectl cp": opensStream("exec", (line) => `${line}; cat hostname.txt`, /^ledger-0$/m),
  "/ops reach": answers(/8080/),
  "/ops exec": runs(/^\s*v1$/m),
};

export function findRow(command: string) {
  const [, play] = Object.entries(rows).find(([beginning]) => command.startsWith(beginning)) ?? [];
  return play ?? assert.fail(`Nothing says what “${command}” must do.`);
}
