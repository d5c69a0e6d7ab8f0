// Lists the fake of each outside system, for the demo and the tests. A fake is loaded when it is first asked for.

import type { AnySystem } from "../../src/integrations/system/define.ts";
import type { FakeNats, FakeSystem } from "./system/fake.ts";

type Named = Pick<AnySystem, "name" | "members">;

const overHttps: Readonly<Record<string, (system: Named) => Promise<FakeSystem<unknown>>>> = {
  alertmanager: async () => (await import("./alertmanager/fake.ts")).fakeAlertmanager(),
  // Two systems have this name: a target of temporary access, and a server with resources.
  dataos: async ({ members }) =>
    members === undefined
      ? (await import("./dataos/sample/fake.ts")).fakeDataosResources()
      : (await import("./dataos/fake.ts")).fakeDataos(),
  elasticsearch: async () => (await import("./elasticsearch/fake.ts")).fakeElasticsearch,
  endpoints: async () => (await import("./endpoints/fake.ts")).fakeEndpoint,
  gitea: async () => (await import("./gitea/fake.ts")).fakeGitea(),
  github: async () => (await import("./github/fake.ts")).fakeGitHub(),
  "github-actions": async () => (await import("./github-actions/fake.ts")).fakeGithubActions(),
  "github-issues": async () => (await import("./github-issues/fake.ts")).fakeGithubIssues(),
  "github-repositories": async () => (await import("./github-repositories/fake.ts")).fakeGithubRepositories(),
  "gitlab-issues": async () => (await import("./gitlab-issues/fake.ts")).fakeGitlabIssues(),
  "gitlab-repositories": async () => (await import("./gitlab-repositories/fake.ts")).fakeGitlabRepositories(),
  grafana: async () => (await import("./grafana/fake.ts")).fakeGrafana(),
  "helm-repositories": async () => (await import("./helm-repositories/fake.ts")).fakeRepository,
  ical: async () => (await import("./ical/fake.ts")).fakeCalendar,
  jaeger: async () => (await import("./jaeger/fake.ts")).fakeJaeger,
  jira: async () => (await import("./jira/fake.ts")).fakeJira("jira-cloud"),
  loki: async () => (await import("./loki/fake.ts")).fakeLoki,
  pagerduty: async () => (await import("./pagerduty/fake.ts")).fakePagerDuty([]),
  prometheus: async () => (await import("./prometheus/fake.ts")).fakePrometheus,
  "query-engine": async () => (await import("./query-engine/fake.ts")).fakeQueryEngine(),
  scim: async () => (await import("./scim/fake.ts")).fakeScim(),
  tempo: async () => (await import("./tempo/fake.ts")).fakeTempo,
  victorialogs: async () => (await import("./victorialogs/fake.ts")).fakeVictoriaLogs,
  zipkin: async () => (await import("./zipkin/fake.ts")).fakeZipkin,
};

const overNats: Readonly<Record<string, () => Promise<FakeNats>>> = {
  operators: async () => (await import("./operators/fake.ts")).fakeOperators(),
};

export const loadFake = (system: Named): Promise<FakeSystem<unknown>> =>
  overHttps[system.name]?.(system) ?? missing(system);

export const startFakeNats = (system: Named): Promise<FakeNats> => overNats[system.name]?.() ?? missing(system);

const missing = ({ name }: Named): Promise<never> =>
  Promise.reject(new Error(`demo/fakes/index.ts lists no fake of ${name}`));
