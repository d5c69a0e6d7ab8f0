// Tests the configuration of Git hosts, and which addresses mean a configured repository.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../../src/approvals/lint/check.ts";
import { isConfigErrors, loadConfig, withPolicy } from "../../../src/config/load.ts";
import { renderConfigErrors } from "../../../src/config/problem.ts";
import type { Config } from "../../../src/core/config/config.ts";
import { sections, systems } from "../../../src/integrations/index.ts";
import { openSystems } from "../../../src/integrations/system/open.ts";

const context = { verbs: ["status"], check: checkPolicy, sections };
const rest = `
clusters: [{ name: production, environment: production, kubeconfig: /etc/kubeconfig }]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /mnt/checkpoints }
policy: { rules: [{ name: reads, when: { actions: read }, allow: true }] }
`;
const load = (text: string) => loadConfig(rest + text, "countersign.yaml", context);

function valid(config: ReturnType<typeof load>): Config {
  assert.ok(!isConfigErrors(config), isConfigErrors(config) ? renderConfigErrors(config) : "");
  return config;
}

const server = (url: string, ...repositories: string[]) => `{ url: "${url}", repositories: [${repositories}] }`;
const repositoriesOf = (config: Config) => openSystems(systems, config, () => undefined).repositories();

test("Guarantee (git): a change of the configured repositories needs approval", () => {
  for (const host of ["gitea", "github-repositories", "gitlab-repositories"]) {
    const written = (more: string) =>
      valid(load(`${host}: [${server("https://git.example.com", `{ name: a/b${more} }`)}]`));
    const changed = written(", delivery: commit");
    for (const [accepted, deliveries] of [
      [written(""), ["pullRequest"]],
      [valid(load("")), []],
    ] as const) {
      assert.notEqual(changed.policy.digest, accepted.policy.digest);
      const active = repositoriesOf(valid(withPolicy(changed, accepted.policySource, context)));
      assert.deepEqual(
        active.map(({ settings }) => settings.delivery),
        deliveries,
      );
    }
  }
});

test("settings have their defaults", () => {
  const one = "{ name: a/b, places: [{ workload: production:shop/web, value: image, file: values.yaml }] }";
  assert.deepEqual(repositoriesOf(valid(load(`gitea: [${server("https://git.example.com", one)}]`)))[0]?.settings, {
    name: "a/b",
    delivery: "pullRequest",
    branches: [],
    mergeWithinMs: 3_600_000,
    checksStartWithinMs: 30_000,
    urls: [],
    allowedRemotes: [],
    places: [{ workload: "production:shop/web", value: "image", file: "values.yaml", container: null, path: null }],
  });
});

test("a repository that is listed twice, or whose name is a path out, is an error", () => {
  const url = "https://api.github.com";
  for (const [servers, says] of [
    [server(url, "{ name: a/b }", "{ name: A/B }"), /List each repository once/],
    [server(url, "{ name: a/b }", '{ name: a/c, urls: ["git@github.com:a/b.git"] }'), /List each repository once/],
    [`${server(url, "{ name: a/b }")}, { name: other, url: "${url}/", repositories: [{ name: a/b }] }`, /once/],
    [server(url, "{ name: a/../b }"), /a\/\.\.\/b/],
  ] as const) {
    const config = load(`github-repositories: [${servers}]`);
    assert.ok(isConfigErrors(config), servers);
    assert.match(renderConfigErrors(config), says);
  }
});

for (const [host, url, page, same, other] of [
  [
    "github-repositories",
    "https://api.github.com",
    "https://github.com/acme/deploy/commit/1",
    [
      "https://github.com/Acme/deploy.git/",
      "git@github.com:acme/deploy",
      "ssh://git@ssh.github.com:443/acme/deploy.git",
    ],
    [
      "https://github.com/acme/deploy-2",
      "https://github.com@example.com/acme/deploy",
      "oci://github.com/acme/deploy",
      "",
    ],
  ],
  [
    "github-repositories",
    "https://api.example.com/api/v3",
    "https://api.example.com/acme/deploy/commit/1",
    ["https://user@api.example.com:443/acme/deploy", "http://git.svc:3000/acme/deploy"],
    ["https://example.com/acme/deploy", "https://api.example.com:8443/acme/deploy", "http://git.svc/acme/deploy"],
  ],
  [
    "gitlab-repositories",
    "https://example.com/gitlab/",
    "https://example.com/gitlab/acme/deploy/-/commit/1",
    ["https://example.com/gitlab/acme/deploy.git", "ssh://git@example.com:22/acme/deploy.git"],
    ["https://example.com/acme/deploy", "ssh://git@example.com:2222/acme/deploy", "git@example.com:other/acme/deploy"],
  ],
] as const)
  test(`a repository at ${url} is known by each spelling of its address, and by no other`, () => {
    const one = '{ name: acme/deploy, urls: ["http://git.svc:3000/acme/deploy.git"] }';
    const [repository] = repositoriesOf(valid(load(`${host}: [${server(url, one)}]`)));
    assert.equal(repository?.commitUrl("1"), page);
    assert.deepEqual(
      [...same, ...other].filter((address) => repository?.matches(address)),
      same,
    );
  });

test("a template has only known placeholders, and gives each request a valid branch and a title that can be merged", () => {
  const withKey = (key: string, text: string) =>
    load(`gitea: [${server("https://git.example.com", JSON.stringify({ name: "a/b", [key]: text }))}]`);
  valid(withKey("branchTemplate", "deploy/{cluster}/{workload}-{id}"));
  valid(withKey("titleTemplate", "chore({namespace}): {title}"));
  for (const [key, text, says] of [
    ["branchTemplate", "deploy/{workload}", /must contain \{id\}/],
    ["branchTemplate", "{title}/{id}", /The placeholders are/],
    ...["a/../{id}", "{id}.lock", "a b/{id}", "/{id}", "refs/heads/{id}"].map(
      (name) => ["branchTemplate", name, /not a branch's name/] as const,
    ),
    ["titleTemplate", "{Title}", /The placeholders are/],
    ["titleTemplate", "{title}\n/merge", /one line/],
    ["titleTemplate", "Draft: {title}", /makes a draft/],
  ] as const) {
    const config = withKey(key, text);
    assert.match(isConfigErrors(config) ? renderConfigErrors(config) : "", says, text);
  }
});

const withRepository = (keys: string) =>
  load(`gitea: [{ url: "https://git.example.com", repositories: [{ name: a/b, ${keys} }] }]`);
const errorsIn = (config: ReturnType<typeof load>) => (isConfigErrors(config) ? renderConfigErrors(config) : "");
const withPlace = (keys: object) =>
  withRepository(`places: [${JSON.stringify({ value: "image", file: "a.yaml", ...keys })}]`);

test("a place that can never match is a warning with workload, and an error with workloads", () => {
  for (const [name, file, expected] of [
    ["prod:shop/web", "a.yaml", /no cluster “prod”; did you mean “production”/],
    ["Production:shop/web", "a.yaml", /did you mean “production”/],
    ["production:Shop/web", "a.yaml", /did you mean “production:shop\/web”/],
    ["production:shop/web", "/apps/a.yaml", /did you mean “apps\/a.yaml”/],
    ["production:shop/web", "./apps//a.yaml", /did you mean “apps\/a.yaml”/],
    ["production:shop/web", "apps/", /a folder/],
  ] as const) {
    assert.match(valid(withPlace({ workload: name, file })).warnings?.join() ?? "", expected);
    assert.match(errorsIn(withPlace({ workloads: name, file })), expected);
  }
  for (const keys of [{ workload: "production:shop/*" }, { workload: "production:shop/web", file: "{name}.yaml" }])
    assert.match(valid(withPlace(keys)).warnings?.join() ?? "", /did you mean `workloads`/);
  assert.match(errorsIn(withPlace({ workloads: "stag*:*/*" })), /no cluster “stag\*”/);
  for (const keys of [{ workload: "production:shop/web" }, { workloads: "prod{Rest}:*/{App}", file: "{App}/a.yaml" }])
    assert.equal(valid(withPlace(keys)).warnings, undefined);
});

test("an accepted policy still loads with a place whose cluster is gone", () => {
  const config = valid(withPlace({ workloads: "production:*/*" }));
  const accepted = JSON.parse(JSON.stringify(config.policySource).replace("production:*", "gone:*"));
  assert.match(valid(withPolicy(config, accepted, context)).warnings?.join() ?? "", /no cluster “gone”/);
});

test("a single text stands for a list, and a text in braces gets the hint to quote it", () => {
  valid(withRepository('ignoreChecks: lint, branches: main, allowedRemotes: "https://a/", urls: "https://a/b.git"'));
  valid(withRepository("ignoreChecks: [], branches: [], urls: []"));
  assert.match(errorsIn(withRepository("urls: nonsense")), /does not have the right form/);
  assert.match(errorsIn(withRepository("titleTemplate: {title}")), /begins with “\{” in double quotes/);
  assert.match(errorsIn(withRepository("titleTemplate: [bot]")), /begins with “\[” in double quotes/);
});
