// Lets Alertmanager open incidents: the webhook's account and token, who is called, and Alertmanager's receiver.
import { randomBytes } from "node:crypto";
import { at, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { UsageError } from "../args.ts";
import { envFileBeside } from "../env-file.ts";
import { shellWord } from "../output.ts";
import { checkHttpUrl } from "./answers.ts";
import { commandFor } from "./cluster-setup.ts";
import { addSecret, beside, type Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";
import { askPeople, type Workspace } from "./slack.ts";

/** The user under which the bot reads an alert's evidence. */
export const alertsUser = "countersign-alerts";
const tokenEnv = "ALERT_WEBHOOK_TOKEN";
const tokenSecret = "countersign-alerts";

export async function addAlerts(questions: Questions, draft: Draft, workspace: Workspace): Promise<void> {
  const { config, values } = draft;
  if (at(config.json, "incidents", "alerts") !== undefined)
    throw new UsageError(`${config.file} has incidents.alerts already.`);
  if (listAt(config.json, "incidents", "escalation").length === 0) await addRotation(questions, draft, workspace);
  const url = await questions.text({
    flag: "url",
    message: "Under which address does Alertmanager reach the bot?",
    initial: values === null ? "http://127.0.0.1:8080" : "http://countersign.countersign.svc",
    check: checkHttpUrl,
  });
  config.addNamed(["accounts"], { name: "alerts", title: "Alertmanager", user: alertsUser });
  config.set(["incidents", "alerts"], { account: "alerts", tokenEnv });
  const when = { actions: "read", subjects: "account:alerts", assurance: "none" };
  config.addNamed(["policy", "rules"], { name: "alert-evidence", when, allow: true });
  const system = ["prometheus", "alertmanager"].filter((name) => listAt(config.json, name).length > 0);
  if (system.length > 0)
    config.addNamed(["policy", "rules"], { name: "alert-systems", when: { system, ...when }, allow: true });
  addSecret(draft, tokenEnv, randomBytes(32).toString("base64url"));
  values?.set(["http", "enabled"], true);
  const file = beside(draft, "alertmanager-receiver.yaml");
  draft.otherFiles.set(file, receiverText(url));
  draft.manualSteps.push(tokenStep(draft), `Add ${file} to Alertmanager's configuration.`);
  if (values === null && !/^http:\/\/(127\.0\.0\.1|localhost)[:/]/.test(`${url}/`))
    draft.manualSteps.push(`Pass ${url} on to the bot's port 8080, or set http.host in ${config.file}.`);
}

/** In the cluster and namespace of the first Alertmanager, where the configuration tells them. */
function tokenStep(draft: Draft): string {
  const { json, file } = draft.config;
  const cluster = textAt(json, "alertmanager", 0, "clusters", 0) || textAt(json, "clusters", 0, "name");
  const namespace = /\.([a-z0-9-]+)\.svc\b/.exec(textAt(json, "alertmanager", 0, "url"))?.[1] ?? "monitoring";
  const read = `sed -n 's/^${tokenEnv}=//p' ${shellWord(envFileBeside(file))}`;
  const create = `-n ${namespace} create secret generic ${tokenSecret} --from-file=token=/dev/stdin`;
  return `Give Alertmanager the token, in its namespace:\n  ${read} | ${commandFor("kubectl", draft, cluster)} ${create}`;
}

/** Without a schedule an incident invites nobody. */
async function addRotation(questions: Questions, { config }: Draft, workspace: Workspace): Promise<void> {
  const { ids } = await askPeople(questions, workspace, {
    flag: "on-call",
    message: "Who is called for an incident? They take weekly turns.",
  });
  const timeZone = await questions.text({
    flag: "time-zone",
    message: "Turns change on Mondays at 09:00. In which time zone?",
    initial: Intl.DateTimeFormat().resolvedOptions().timeZone,
    check: checkTimeZone,
  });
  const monday = new Date(systemClock.now());
  // A week early, so that somebody is on call at once in every zone.
  monday.setUTCDate(monday.getUTCDate() - ((monday.getUTCDay() + 6) % 7) - 7);
  const rotation = { members: ids, timeZone, first: monday.toISOString().slice(0, 10) };
  config.addNamed(["onCall", "schedules"], { name: "incidents", static: rotation });
  config.add(["incidents", "escalation"], { schedules: ["incidents"] });
}

function checkTimeZone(timeZone: string): string | null {
  try {
    new Intl.DateTimeFormat("en", { timeZone }).format();
    return null;
  } catch {
    return "Write a zone such as Europe/Berlin.";
  }
}

function receiverText(url: string): string {
  const credentials = { credentials_file: `/etc/alertmanager/secrets/${tokenSecret}/token` };
  const webhook = {
    url: `${url.replace(/\/+$/, "")}/alertmanager`,
    max_alerts: 20_000,
    http_config: { authorization: credentials },
  };
  const parts: JsonObject = {
    route: { routes: [{ receiver: "countersign", matchers: ['severity="critical"'], continue: true }] },
    receivers: [{ name: "countersign", webhook_configs: [webhook] }],
  };
  return `# Add this route and this receiver to those that Alertmanager has. Each critical alert then opens an incident.
# A matching route takes alerts from the default receiver: if your pager is that one, add a route for it after this one.
# With kube-prometheus-stack they go under alertmanager.config, with alertmanager.alertmanagerSpec.secrets: [${tokenSecret}].
${exactYaml(parts)}`;
}

/** The role `view` has no Secrets. */
export const alertsBinding: JsonObject = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: "countersign:alerts-view" },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
  subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: alertsUser }],
};
