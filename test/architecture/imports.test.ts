// Tests which folder may import which, and where each library may be used.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { systems } from "../../src/integrations/index.ts";
import { files, isIn, sources } from "./graph.ts";

const kernel = [
  "core",
  "kubernetes",
  "changes",
  "approvals",
  "audit",
  "store",
  "jobs",
  "config",
  "identity",
  "dispatch",
];
const outer = [
  "language",
  "diagnosis",
  "features",
  "commands",
  "integrations",
  "app",
  "cli",
  "plugin",
  "plugin-kit",
  "operator-kit",
];
const features = readdirSync("src/features");
const models = features.map((name) => `features/${name}/model`);
const pure = ["core", "kubernetes", "changes"];
const system = ["core", "integrations/https", "integrations/system"];
/** The topic modules, and the types of hooks and of what they get. */
const dispatchForFeatures = ["dispatch/api", "dispatch/feature.ts", "dispatch/deps.ts", "dispatch/handling.ts"];

/** Folder of `src/` → what else of `src/` it may import. The longest key that fits a file counts. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  core: [],
  // The configuration's types follow from its sections.
  "core/config": ["core", "config"],
  // The public interface stands alone.
  plugin: [],
  kubernetes: ["core"],
  changes: ["core", "kubernetes"],
  approvals: ["core", "changes"],
  audit: ["core"],
  store: ["core"],
  jobs: ["core"],
  config: ["core"],
  identity: ["core"],
  dispatch: [...pure, "approvals", "identity", "audit"],
  // A feature reaches the store, the jobs and the configuration through its dependencies.
  features: [...pure, "approvals", "identity", "audit", ...dispatchForFeatures, "language"],
  ...Object.fromEntries(models.map((model) => [model, [...pure, ...models]])),
  language: [...pure, ...models, "approvals", "dispatch"],
  "language/phrase-tables": ["core"],
  // It offers a fix only where the verb would take it, so it asks the checks of these verbs.
  diagnosis: [...pure, ...models, ...["claims", "edits", "env", "resources"].map((name) => `commands/cluster/${name}`)],
  commands: [...pure, ...models, "diagnosis"],
  // These two lists take verbs and checks from the list of systems. No verb knows a system.
  "commands/index.ts": [...pure, ...models, "commands", "integrations/index.ts", "language/phrase-tables"],
  "commands/checks/topics/index.ts": [...pure, "commands", "integrations/index.ts"],
  "operator-kit": ["core", "integrations/https", "integrations/nats/broker.ts"],
  integrations: ["core"],
  ...Object.fromEntries(["secretlint", "https", "pictures", "jq"].map((name) => [`integrations/${name}`, ["core"]])),
  ...Object.fromEntries(
    ["slack", "oidc", "syslog", "nats", "otlp-logs", "cloud", "webauthn"].map((name) => [
      `integrations/${name}`,
      ["core", "integrations/https"],
    ]),
  ),
  "integrations/pager": system,
  "integrations/s3": ["core", "integrations/https", "integrations/cloud"],
  "integrations/kubernetes": ["core", "kubernetes", "integrations/https", "integrations/cloud"],
  // It reads text, and reaches no database.
  "integrations/postgres/statements": ["core"],
  "integrations/yaml": ["core", "kubernetes"],
  // It parses YAML and checks charts as the rest of the bot does.
  "integrations/rendering": [
    "core",
    "kubernetes",
    "integrations/https",
    "integrations/yaml",
    "integrations/kubernetes/helm",
  ],
  "integrations/system": ["core", "integrations/https", "integrations/cloud", "integrations/nats/broker.ts"],
  "integrations/system/plugin": [...system, "plugin/index.ts"],
  ...Object.fromEntries(systems.map(({ name }) => [`integrations/${name}`, system])),
  // It finds the series of a workload by the names of its pods.
  "integrations/prometheus": [...system, "kubernetes"],
  // A cloud's registry takes the bot's identity in that cloud.
  "integrations/helm-repositories": [...system, "integrations/cloud"],
  // A cloud's database does too.
  "integrations/postgres": [...system, "integrations/cloud"],
  // It writes manifests as YAML.
  "integrations/dataos": [...system, "kubernetes", "plugin/index.ts"],
  // It shares the protocol with the kit.
  "integrations/operators": ["core", "integrations/system", "operator-kit"],
};

/** They put the program together, so they may import everything. */
const composition = ["src/app", "src/cli", "src/cli.ts", "src/plugin-kit"];

/** Package → the folders that may import it; anything else imports none but node's own. */
const homes: Readonly<Record<string, readonly string[]>> = {
  "@slack/": ["src/integrations/slack", "demo", "bench", "test"],
  "@kubernetes/": ["src/integrations/kubernetes", "bench", "test"],
  undici: [
    "src/integrations/https",
    "src/integrations/cloud",
    "src/integrations/kubernetes",
    "src/integrations/slack",
    "src/integrations/oidc",
    "bench",
    "test",
  ],
  "@aws-sdk/": ["src/integrations/cloud"],
  "@smithy/": ["src/integrations/cloud"],
  "google-auth-library": ["src/integrations/cloud"],
  "@azure/": ["src/integrations/cloud"],
  "@clack/": ["src/cli/init"],
  "@nats-io/": ["src/integrations/nats", "bench", "test"],
  "openid-client": ["src/integrations/oidc"],
  "@simplewebauthn/": ["src/integrations/webauthn"],
  "@hono/": ["src/core/http/router.ts"],
  hono: ["src/app", "src/core/http"],
  "oidc-provider": ["test"],
  "@zip.js/": ["src/audit/evidence/zip.ts", "src/integrations/system/git/archive.ts"],
  "@prometheus-io/": ["src/integrations/prometheus", "test"],
  canonicalize: ["src/core/json/digest.ts", "deploy/approval-service", "test"],
  "@exodus/bytes/": ["src/core/text/decode-text.ts"],
  semver: ["src/features/helm/model/chart-order.ts", "src/jobs/bullmq/inspect-redis.ts", "src/cli/init/image.ts"],
  croner: ["src/core/cron"],
  "eventsource-parser": ["src/cli/agent"],
  piscina: ["src/core/async/open-thread.ts", "test/support"],
  "p-map": ["src/core/async/map-concurrently.ts"],
  "p-limit": ["src/cli", "src/features", "src/integrations", "src/store"],
  echarts: ["src/integrations/pictures", "bench"],
  "@resvg/": ["src/integrations/pictures"],
  kysely: ["src/store", "test"],
  bullmq: ["src/jobs/bullmq", "bench", "test"],
  ioredis: ["src/jobs/bullmq", "bench", "test"],
  pg: ["src/store/postgres", "src/integrations/postgres/connection", "src/jobs/bullmq", "bench", "test"],
  ajv: ["src/config", "src/audit", "src/integrations/operators/schema", "test"],
  "@bufbuild/": ["src/approvals/cel", "test"],
  "libpg-query": ["src/integrations/postgres/statements"],
  "@electric-sql/": ["demo/database", "test/integrations/postgres"],
  "ical.js": ["src/integrations/ical"],
  "jq-wasm": ["src/integrations/jq"],
  yaml: [
    "src/integrations/jq",
    "src/config",
    "src/cli/operator.ts",
    "src/cli/rbac/reaper.ts",
    "src/cli/init",
    "src/cli/ops",
    "src/cli/plugin/build.ts",
    "src/integrations/yaml",
    "src/integrations/github-actions/inputs.ts",
    "bench/main-jobs/app.ts",
    "demo",
    "test",
  ],
  "@secretlint/": ["src/integrations/secretlint", "test"],
  "@modelcontextprotocol/": ["src/features/agents/mcp", "src/cli/mcp.ts", "src/cli/agent", "demo", "bench", "test"],
  zod: [
    "src/features/agents/mcp",
    "src/features/agents/terminal",
    "src/cli/agent",
    "src/integrations/system/zod.ts",
    "src/integrations/system/answer-schema.ts",
  ],
  "prom-client": ["src/app/metrics"],
  "@opentelemetry/": ["src/app/tracing"],
  pino: ["src/app/start-bot.ts", "src/cli.ts", "src/cli", "test"],
};

const inSource = (path: string): string => `src/${path}`;

test("the kernel imports nothing outside it", () => {
  const wrong = sources
    .filter(({ file }) => isIn(file, kernel.map(inSource)))
    .flatMap(({ file, imports }) =>
      imports
        .filter(({ target }) => isIn(target, outer.map(inSource)))
        .map(({ target }) => `${file} imports ${target}`),
    );
  assert.deepEqual(wrong, []);
});

test("core takes only types from the configuration's sections", () => {
  const wrong = sources
    .filter(({ file }) => isIn(file, ["src/core"]))
    .filter(({ imports }) => imports.some(({ target, kind }) => isIn(target, ["src/config"]) && kind !== "type"));
  assert.deepEqual(
    wrong.map(({ file }) => file),
    [],
  );
});

test("src has no fake, and only `demo` and `plugin try` import the demo", () => {
  const paths = sources.map(({ file }) => file);
  assert.deepEqual(
    paths.filter((file) => /\bfakes?\b|^src\/integrations\/.*\bsample\b/.test(file)),
    [],
  );
  const importers = sources.filter(({ imports }) => imports.some(({ target }) => isIn(target, ["demo", "test"])));
  assert.deepEqual(
    importers.map(({ file }) => file),
    ["src/cli/demo.ts", "src/cli/plugin/try.ts"],
  );
});

test("each folder imports only what it may", () => {
  const longestFirst = Object.keys(mayImport).toSorted((a, b) => b.length - a.length);
  const wrong = sources
    .filter(({ file }) => !isIn(file, composition))
    .flatMap(({ file, imports }) => {
      const folder = longestFirst.find((one) => isIn(file, [inSource(one)]));
      if (folder === undefined || (folder === "integrations" && file !== "src/integrations/index.ts"))
        return [`${file} is in no known folder`];
      const allowed = [folder, ...(mayImport[folder] ?? [])].map(inSource);
      return imports
        .filter(({ target }) => /^(src|demo|test|bench)\//.test(target) && !isIn(target, allowed))
        .map(({ target }) => `${file} imports ${target}, but may import only ${allowed.join(", ")}`);
    });
  assert.deepEqual(wrong, []);
});

test("dispatch/api names each thing that it offers, and only features import it", () => {
  const api = ["src/dispatch/api"];
  const wrong = sources.filter(({ file, text, imports }) =>
    isIn(file, api)
      ? /^export (?!(type )?\{)/m.test(text)
      : !isIn(file, ["src/features"]) && imports.some(({ target }) => isIn(target, api)),
  );
  assert.deepEqual(
    wrong.map(({ file }) => file),
    [],
  );
});

/** The stages of a request, in order. */
const stages = ["resolve", "plan", "decide", "request", "vote", "execute"];

test("no stage of a request imports a later one", () => {
  const stageOf = (path: string) => stages.indexOf(/^src\/dispatch\/([^/]+)\//.exec(path)?.[1] ?? "");
  const wrong = sources.flatMap(({ file, imports }) =>
    imports
      .filter(({ target }) => stageOf(file) >= 0 && stageOf(target) > stageOf(file))
      .map(({ target }) => `${file} imports ${target}`),
  );
  assert.deepEqual(wrong, []);
  assert.ok(sources.some(({ file }) => stageOf(file) === stages.length - 1));
});

test("only the composition and the operator kit read the system's clock", () => {
  const readers = sources.filter(({ imports }) =>
    imports.some(({ target }) => target === "src/core/time/system-clock.ts"),
  );
  const allowed = [...composition, "src/operator-kit"];
  assert.deepEqual(
    readers.map(({ file }) => file).filter((file) => !isIn(file, allowed)),
    [],
  );
});

test("each library is imported only in its own folders", () => {
  const wrong = files.flatMap(({ file, imports }) =>
    imports.flatMap(({ target: name, kind }) => {
      // Its types describe the API's objects, and load nothing.
      if (name === "@kubernetes/client-node" && kind === "type") return [];
      const [, allowed] =
        Object.entries(homes).find(
          ([prefix]) => name === prefix || name.startsWith(prefix.endsWith("/") ? prefix : `${prefix}/`),
        ) ?? [];
      return allowed === undefined || isIn(file, allowed)
        ? []
        : [`${file} imports ${name}, which belongs in ${allowed.join(", ")}`];
    }),
  );
  assert.deepEqual(wrong, []);
});
