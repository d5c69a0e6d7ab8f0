// Benchmarks parsing, risk detection, planning and diff rendering for manifests of 1, 10 and 100 times normal size.
import { diffAttachment, planParts } from "../src/changes/render/request.ts";
import { isRefusal } from "../src/core/refusal.ts";
import { defaultLimits } from "../src/integrations/yaml/limits.ts";
import { parseManifest } from "../src/integrations/yaml/parse.ts";
import { openVerbHarness } from "../test/commands/harness.ts";
import type { BenchOptions } from "./benchmark.ts";
import { atMost, type Figure } from "./figure.ts";
import { median, medianRatio } from "./statistics.ts";

const sizes = [1, 10, 100] as const;

/** Eight objects, as a team keeps them in one file. */
function ordinary(index: number): string {
  const settings = Array.from({ length: 60 }, (_, line) => `    setting.${line} = value ${line} of the service`).join(
    "\n",
  );
  const objects = Array.from({ length: 4 }, (_, part) => {
    const name = `service-${index}-${part}`;
    return `apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}, namespace: shop, labels: {app: ${name}}}
data:
  app.conf: |
${settings}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: shop, labels: {app: ${name}}}
spec:
  replicas: 2
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: app
          image: registry.example/${name}:1.4.2
          ports: [{containerPort: 8080}]
          env: [{name: MODE, value: fast}, {name: LEVEL, value: info}]
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
`;
  });
  return objects.join("---\n");
}

export async function measure({ quick, guards }: BenchOptions): Promise<readonly Figure[]> {
  const texts = new Map(
    sizes.map((size) => [size, Array.from({ length: size }, (_, index) => ordinary(index)).join("---\n")]),
  );
  if (guards) {
    // The parser's code is compiled first, or it would count as memory.
    for (const text of texts.values()) read(text);
    return [memoryOf(texts)];
  }
  const bench = await openVerbHarness();
  try {
    const took = { read: times(), plan: times() };
    for (let round = 0; round < (quick ? 3 : 7); round += 1)
      for (const size of sizes) {
        const text = texts.get(size) ?? "";
        took.read[size].push((await cpuMs(async () => read(text))) / size);
        took.plan[size].push((await cpuMs(async () => plan(bench, text))) / size);
      }
    return [...figuresOf("read", took.read), ...figuresOf("plan", took.plan), memoryOf(texts)];
  } finally {
    await bench.close();
  }
}

const times = () => ({ 1: [] as number[], 10: [] as number[], 100: [] as number[] });

/** Of the processor, in ms: others use the machine too. */
async function cpuMs(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

/** What the documents take once they are read, for each file. */
function memoryOf(texts: ReadonlyMap<number, string>): Figure {
  const kept = (size: number): number => {
    global.gc?.();
    const before = process.memoryUsage().heapUsed;
    const documents = parseManifest(texts.get(size) ?? "", defaultLimits);
    global.gc?.();
    const taken = process.memoryUsage().heapUsed - before;
    if (isRefusal(documents)) throw new Error(documents.message);
    return taken / size;
  };
  const value = kept(100) / kept(10);
  return { name: "manifest-size.memory.against", value, unit: "ratio", bound: atMost(2), decides: true };
}

function read(text: string): void {
  const documents = parseManifest(text, defaultLimits);
  if (isRefusal(documents)) throw new Error(documents.message);
}

async function plan(bench: Awaited<ReturnType<typeof openVerbHarness>>, text: string): Promise<void> {
  const made = await bench.plan("apply", text);
  if (isRefusal(made)) throw new Error(made.message);
  if (planParts(made).length === 0 || diffAttachment(made, "all").length === 0) throw new Error("nothing is shown");
}

/** For each file, against ten of them: the first few are mostly the reader's own start. */
function figuresOf(name: string, took: ReturnType<typeof times>): readonly Figure[] {
  return [
    ...sizes.map((size) => ({ name: `manifest-size.${name}.${size}`, value: median(took[size]), unit: "ms/file" })),
    {
      name: `manifest-size.${name}.against`,
      value: medianRatio(took[100], took[10]),
      unit: "ratio",
      bound: atMost(2),
      decides: true,
    },
  ];
}
