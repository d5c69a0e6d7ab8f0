// Tests kubectl's reads on the whole bot: what the policy denies, what an answer says it lacks, and `top`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";

const rules = `  rules:
    - { name: no-services, when: { verbs: get, args: { kind: services } }, deny: No. }
    - { name: not-this, when: { verbs: get, args: { name: cart-2 } }, deny: No. }
    - { name: no-details, when: { verbs: describe, kinds: statefulset.apps, names: cart }, deny: No. }
    - { name: no-yaml, when: { verbs: describe, kinds: namespace, args: { yaml: "*" } }, deny: No. }
    - { name: no-tables, when: { verbs: get, args: { name: data }, if: '!("output" in args)' }, deny: No. }
    - { name: no-events, when: { verbs: events, namespaces: billing }, deny: No. }
`;
const testEnv = await sharedTestEnv({
  config: (text) => `${text.replace("  rules:\n", rules)}limits: { commandsPerMinute: 1000 }\n`,
});
await testEnv.startBot();
const ask = (line: string): Promise<string> => sendCommand(testEnv, ana, line);

async function expectAnswers(expected: Readonly<Record<string, RegExp>>): Promise<void> {
  const wrong: string[] = [];
  for (const [line, pattern] of Object.entries(expected)) {
    const answer = await ask(line);
    if (!pattern.test(answer)) wrong.push(`${line}: ${answer.slice(0, 500)}`);
  }
  assert.deepEqual(wrong, []);
}

test("Guarantee (policy): A denial holds for each kind and name of a get, and a denial of describe for each field that it reads", () =>
  expectAnswers({
    "get pods,svc -n shop": /no-services denies/,
    "get all -n shop": /no-services denies/,
    "get pod/cart-0 svc/payments -n shop -o yaml": /no-services denies/,
    "kubectl get pod cart-0 cart-2 -n shop": /not-this denies/,
    "get pod/cart-0,pod/cart-2 -n shop": /not-this denies/,
    "get pods,ev -n billing": /no-events denies/,
    "describe ns/shop --yaml": /no-yaml/,
    "kubectl get ns shop -o yaml": /no-yaml denies/,
    "get sts -n shop": /cart/,
    "get sts -A -o jsonpath={..image}": /no-details denies/,
    "get sts cart -n shop -o json": /no-details denies/,
    "get sts -n shop --sort-by .spec.replicas": /no-details denies/,
    "get sts -n shop --show-labels": /no-details denies/,
    "kubectl describe sts -n shop": /no-details denies/,
  }));

test("Guarantee (policy): Without describe, get gives the plain table and names the flags that it left out", async () => {
  const rowsOf = (answer: string) => answer.slice(answer.indexOf("NAME"));
  const plain = await ask("get sts -A");
  for (const [flags, named] of [
    ["--sort-by .metadata.name", "“--sort-by”"],
    ["--sort-by .absent --show-labels -L team", "“--sort-by”, “--show-labels”, “-L”"],
    ["-o json", "“-o json”"],
    ["-o custom-columns=IMAGE:..image", "“-o custom-columns”"],
  ]) {
    const answer = await ask(`kubectl get sts -A ${flags}`);
    assert.match(answer, new RegExp(`Left out: ${named}\\. .*allowed to describe.*no-details denies`));
    assert.equal(rowsOf(answer), rowsOf(plain), flags);
  }

  await expectAnswers({
    "kubectl get sts cart -n shop -o json | jq .spec": /Left out:.*jq.*Left out: “-o json”.*NAME.*cart/s,
    "kubectl get sts -n shop --show-labels | grep team=": /^0 of.*Left out: “--show-labels”/s,
    "kubectl get sts -n shop -o name --sort-by .spec.replicas": /Left out: “--sort-by”.*statefulset.apps\/cart/s,
    "kubectl describe sts -n shop": /^(?!.*Left out).*no-details denies/s,
    // A rule denies the plain table of this one.
    "get ns data -o yaml": /^(?!.*NAME).*no-yaml denies/s,
  });
});

test("a quoted pattern is searched as it stands", () =>
  expectAnswers({
    'kubectl logs deploy/checkout -n shop | grep -v "cause=<nil>"': /^([1-9]\d*) of \1 lines match/,
    'kubectl logs deploy/checkout -n shop | grep "<order id>"': /^0 of.*If it is a placeholder/s,
    'kubectl get pods -n shop | grep "<pod-name>"': /^0 of.*If it is a placeholder/s,
  }));

test("an answer says what it lacks", () =>
  expectAnswers({
    "get pod cart-0 cart-9": /cart-0.*Not found: pod\/cart-9/s,
    "kubectl get pods -n shop | grep image:": /Searched: the table of \d+ pods.*Not searched: their other fields/,
    "get pods -n shop -o yaml | grep absent": /Searched: -o yaml of \d+ pods.*Not searched: hidden values/,
    "get pods -n shop -o jsonpath={.spec}": /The path finds nothing in \d+ pods/,
    "get pods -n shop --sort-by .absent": /None of the objects has the field/,
    "get pods -n shop -o yaml": /The file get.yaml has all of it/,
    "kubectl get pods -n shop -o go-template={{.kind}}": /Left out: “-o go-template/,
    "kubectl get pods -n shop -w -o name | grep cart": /Left out: “-w”/,
    "kubectl get pod cart-0 -o json | jq -f mine.jq": /Left out:.*jq.*"kind": "Pod"/s,
    "history checkout | grep v2 | sort": /Left out:.*sort/s,
    "describe pod/cart-0 | grep 'Restart Count'": /from kubectl's.*Restart Count: +0/s,
  }));

test("names, phrases and jq's paths pick what they say", () =>
  expectAnswers({
    "kubectl get pods -n shop -o name | rg 'cart-(0|1)'": /2 of \d+ lines match/,
    "get deploy checkout payments -n shop": /2 deployments checkout, payments/,
    "get pods in shop -o wide": /pods on production in shop.*NODE/s,
    "get all pods": /\d+ pods on production/,
    "top pods shop": /\d+ pods on production in shop/,
    "kubectl top pod cart-0": /^1 pod on/,
    "kubectl top pod cart-0 cart-9 --containers -n shop": /1 container.*No metrics: cart-9/s,
    "kubectl top nodes --no-headers": /node-1 +\d+m +\d+% +\d+Mi +\d+%/,
    "kubectl get pods -n shop -o json | jq -r '.items[] | select(.metadata.name == \"cart-1\") | .spec.containers[0].image'":
      /^1 line.*cart:v3/s,
    "kubectl get pod cart-0 -o json|jq -c '.metadata | keys'": /"name","namespace"/,
    "kubectl get pod cart-0 -o json | jq .absent[]": /jq failed: Cannot iterate over null/,
    "kubectl get pod cart-0 -o yaml | yq .metadata.name": /1 line.*cart-0/s,
    "kubectl logs cart-0 | cut -c1-1 | sort | uniq -c": /^(?!.*Left out).* {4}\d+ \S/s,
    "logs cart | grep . | cut -c1-6 | sort -u": /^(?!.*(?:Left out|\[cart-)).*merged by time/s,
    "logs cart | grep -m1 .": /match, 1 shown/,
  }));

test("top sorts by memory before a pipe cuts it", async () => {
  const amounts = async (line: string) =>
    [...(await ask(line)).matchAll(/(\d+)Mi/g)].map(([, amount]) => Number(amount));
  const largest = (await amounts("top pods -A --no-headers")).sort((a, b) => b - a).slice(0, 3);
  assert.deepEqual(await amounts("kubectl top pods -A --sort-by=memory | head -4"), largest);
});

const put = (kind: string, name: string, fields: object) =>
  testEnv.cluster.objects.put({ apiVersion: "v1", kind, metadata: { name, namespace: "data" }, ...fields });

test("Guarantee (secrets): Listing an object beside a Secret confirms no guess of its value", () => {
  const secret = { stringData: { word: "yak-sleeps" } };
  put("Secret", "probed", {
    ...secret,
    metadata: { name: "probed", namespace: "data", labels: { own: "yak-sleeps" } },
  });
  put("ConfigMap", "copy", { data: { copy: JSON.stringify({ kind: "Secret", ...secret }) } });
  put("ConfigMap", "guesses", { data: { guess: "yak-sleeps or yak-wanders" } });
  const unconfirmed = /\*{3} yak-sleeps or yak-wanders/;
  return expectAnswers({
    "get secrets,cm -n data -o jsonpath='{..own} {..guess}'": unconfirmed,
    "get secret/probed,cm/guesses -n data -o jsonpath='{..own} {..guess}'": unconfirmed,
    "get cm copy,guesses -n data -o jsonpath='{..copy} {..guess}'": unconfirmed,
  });
});

test("describe takes any kind without a name, and names the pods of a claim", () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  for (const name of ["mounted", "spare"]) put("PersistentVolumeClaim", name, { spec });
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "mounted" } }];
  put("Pod", "writer", { spec: { containers: [{ name: "app", image: "app:v1" }], volumes } });
  put("ServiceAccount", "writer", {});
  return expectAnswers({
    "kubectl describe sa -n data": /Name: +writer/,
    "describe sa -n data": /get sa -n data.* -o describe/,
    "describe checkout -n shop": /deployment\/checkout/,
    "kubectl describe pvc mounted -n data": /Used By\W+writer/,
    "kubectl describe pvc -n data | grep 'Used By'": /Used By: +writer\nUsed By: +<none>/,
  });
});

test("discovery and wide tables have kubectl's columns", () =>
  expectAnswers({
    "kubectl api-resources | grep deploy": /deployments +deploy +apps\/v1 +true +Deployment/,
    "kubectl api-resources --namespaced=false --verbs=list,get -o name":
      /^(?!.*Left out).*namespaces\nnodes\npersistentvolumes/s,
    "kubectl api-resources --api-group batch --sort-by kind": /Left out: “--sort-by.*cronjobs/s,
    "kubectl api-resources -o yaml": /takes only/,
    "kubectl api-versions": /apps\/v1\n/,
    "kubectl get nodes -o wide | head -2": /INTERNAL-IP.*containerd/s,
  }));
