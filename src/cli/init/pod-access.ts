// Lets a bot in a pod reach a further cluster: a kubeconfig for the pod, and the pod's cloud identity.
import { at, isJsonObject, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";
import type { BotAccount } from "../../kubernetes/rbac.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { UsageError } from "../args.ts";
import { checkLine } from "./answers.ts";
import { type Draft, pathBesideConfig, YamlFile } from "./draft.ts";
import { type BotPlugin, execKey } from "./exec-key.ts";
import { kubeconfigEntries, withFilesInline } from "./kubeconfig-entries.ts";
import type { Questions } from "./questions.ts";

export const podKubeconfigName = "countersign.kubeconfig";
export const podKubeconfigSecret = "countersign-kubeconfig";
const pathInPod = `/etc/countersign/files/kubeconfig/${podKubeconfigName}`;

const clouds = {
  eks: {
    annotation: "eks.amazonaws.com/role-arn",
    identity: "The ARN of the bot's IAM role (IRSA), or “none” for Pod Identity",
    user: "Which user name does the role's access entry give it in this cluster?",
  },
  gke: {
    annotation: "iam.gke.io/gcp-service-account",
    identity: "The address of the bot's Google service account",
    user: "Which user name does this cluster see?",
  },
  aks: {
    annotation: "azure.workload.identity/client-id",
    identity: "The client id of the bot's managed identity",
    user: "The object id (principal id) of that identity",
  },
} as const;

interface AddedCluster {
  readonly context: KubeContext;
  readonly survey: Survey;
  readonly plugin: BotPlugin | null;
  readonly name: string;
  readonly kubeconfig: string | null;
}

export async function setUpPodAccess(
  questions: Questions,
  draft: Draft,
  added: AddedCluster,
): Promise<{ readonly access: JsonObject; readonly bot: BotAccount }> {
  const { context, survey, plugin, name } = added;
  const { signIn } = context;
  if (signIn.kind !== "cloud") questions.warn(`The credentials of ${survey.user} are copied to ${podKubeconfigName}.`);
  if (signIn.kind === "exec")
    draft.manualSteps.push(`The pod needs the program ${signIn.command}. Add it to the image, or mount it there.`);
  if (plugin !== null && plugin.variables.length > 0)
    draft.manualSteps.push(
      `That program needs ${plugin.variables.join(", ")}. Give each a value for the pod, under env or secrets in ${draft.values?.file}.`,
    );
  const user =
    signIn.kind === "cloud"
      ? await askCloudIdentity(questions, draft, signIn.cloud)
      : (questions.take("bot-user") ?? survey.user);
  if (user === "") throw new UsageError("The cluster does not say who the context's user is. Add --bot-user NAME.");
  copyContext(draft, added);
  allowServerPort(context.server, draft);
  draft.values?.addNamed(["files"], { name: "kubeconfig", secret: podKubeconfigSecret });
  return {
    access: { kubeconfig: pathInPod, context: name, ...(plugin && { exec: execKey(plugin) }) },
    bot: { kind: "User", name: user },
  };
}

/** The chart can't see into the kubeconfig, and allows these two ports by default. */
function allowServerPort(server: string, { values }: Draft): void {
  const port = Number(URL.parse(server)?.port || 443);
  if (values === null || [443, 6443].includes(port)) return;
  const path = ["networkPolicy", "egressPorts"];
  if (at(values.json, ...path) === undefined) values.set(path, [443, 6443]);
  values.addOnce(path, port);
}

/** Returns the bot's user name in the cluster. */
async function askCloudIdentity(
  questions: Questions,
  { values, manualSteps }: Draft,
  cloud: keyof typeof clouds,
): Promise<string> {
  const { annotation, ...messages } = clouds[cloud];
  const path = ["serviceAccount", "annotations", annotation];
  const configured = textAt(values?.json, ...path);
  if (configured === "")
    manualSteps.push(
      "Create the bot's cloud identity, and let it into the cluster: docs/operate/cluster-credentials.md.",
    );
  const identity =
    configured || (await questions.text({ flag: "cloud-identity", message: messages.identity, check: checkLine }));
  if (identity !== "none") values?.set(path, identity);
  // The chart's NetworkPolicy blocks the metadata service unless it is named.
  const service = cloud === "gke" ? "gke" : identity === "none" ? "eks-pod-identity" : null;
  if (service !== null) values?.addOnce(["networkPolicy", "cloudIdentity"], service);
  if (cloud === "aks") values?.set(["podLabels", "azure.workload.identity/use"], "true");
  const initial = { eks: "countersign", gke: identity, aks: undefined }[cloud];
  return questions.text({
    flag: "bot-user",
    message: messages.user,
    check: checkLine,
    ...(initial !== undefined && { initial }),
  });
}

function copyContext(draft: Draft, { context, name, kubeconfig }: AddedCluster): void {
  const entries = kubeconfigEntries(context, kubeconfig);
  const [cluster, user] = [withFilesInline(entries.cluster), withFilesInline(entries.user)];
  const file = pathBesideConfig(draft, podKubeconfigName);
  const copy = draft.podKubeconfig ?? new YamlFile(file, exactYaml({ apiVersion: "v1", kind: "Config" }));
  draft.podKubeconfig = copy;
  const podClusters = listAt(draft.config.json, "clusters").filter((entry) => at(entry, "kubeconfig") === pathInPod);
  const lost = podClusters.find((entry) => copy.find(["contexts"], textAt(entry, "context")) === null);
  if (lost !== undefined)
    throw new UsageError(
      `${file} lacks the cluster ${textAt(lost, "name")}, so the bot would lose it. Restore the file from the Secret ${podKubeconfigSecret}.`,
    );
  if (copy.find(["contexts"], name) !== null)
    throw new UsageError(`${file} has a context ${name} already. Remove it, or choose another name.`);
  copy.add(["clusters"], { name, cluster });
  copy.add(["users"], { name, user: userForPod(user, context) });
  copy.add(["contexts"], { name, context: { cluster: name, user: name } });
}

/** For a cloud's plugin, keeps the arguments that name the cluster, and drops the admin's profile and keys. */
function userForPod(user: JsonObject, { signIn }: KubeContext): JsonObject {
  const exec = at(user, "exec");
  if (!isJsonObject(exec)) return user;
  if (signIn.kind === "exec") return { ...user, exec: { ...exec, command: signIn.command } };
  const adminFlags =
    /^(--profile|--client-secret|--client-id|--login|-l|--federated-token-file|--role-arn|--role|-r)(=|$)/;
  const originalArgs = listAt(exec, "args").map((arg) => textAt(arg));
  const args = originalArgs.filter(
    (arg, index) => !adminFlags.test(arg) && adminFlags.exec(originalArgs[index - 1] ?? "")?.[2] !== "",
  );
  const login = signIn.kind === "cloud" && signIn.cloud === "aks" ? ["--login", "workloadidentity"] : [];
  const env = listAt(exec, "env").filter((entry) => /^AWS_(DEFAULT_)?REGION$/.test(textAt(entry, "name")));
  return { exec: { ...mapAt(exec), args: [...args, ...login], env } };
}
