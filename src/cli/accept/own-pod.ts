// Finds out whether this process runs in a pod of the chart, so that messages can give `kubectl exec` commands.
import { existsSync, readFileSync } from "node:fs";
import { type OwnPod, programInImage } from "../../core/files/accept-command.ts";

const namespaceFile = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";

/** `program` is the path of the running script. */
export function findOwnPod(env: NodeJS.ProcessEnv, program: string | undefined, file = namespaceFile): OwnPod | null {
  if (!env.KUBERNETES_SERVICE_HOST || program !== programInImage) return null;
  // The export's pod has no service account, and the bot's name can't be derived from the pod's name.
  if (!existsSync(file)) return { namespace: "NAMESPACE", deployment: "countersign", isMaintenance: false };
  // A Deployment's pod is called DEPLOYMENT-HASH-SUFFIX.
  const [, deployment = "countersign", maintenance] = /^(.+?)(-maintenance)?-\w+-\w{5}$/.exec(env.HOSTNAME ?? "") ?? [];
  return { namespace: readFileSync(file, "utf8").trim(), deployment, isMaintenance: maintenance !== undefined };
}
