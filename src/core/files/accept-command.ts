// Formats the command `countersign accept` as the admin must type it: on a machine, or by `kubectl exec` for a pod.

export interface OwnPod {
  readonly namespace: string;
  /** The bot's Deployment. */
  readonly deployment: string;
  /** Whether this is the maintenance pod, which the chart runs instead of the bot. */
  readonly isMaintenance: boolean;
}

export const programInImage = "/app/dist/src/cli.js";

let ownPod: OwnPod | null = null;

/** Called once, before any command runs. */
export function setOwnPod(pod: OwnPod | null): void {
  ownPod = pod;
}

/** `args` is the text after `accept`. */
export function acceptCommand(args: string, pod = ownPod): string {
  const accept = `accept ${args}`.trim();
  if (pod === null) return `countersign ${accept}`;
  const deployment = pod.isMaintenance ? `${pod.deployment}-maintenance` : pod.deployment;
  return `kubectl -n ${pod.namespace} exec deployment/${deployment} -- node ${programInImage} ${accept}`;
}

/**
 * The command to use when the bot does not start, so that `kubectl exec` can't reach its pod. The text follows a verb
 * such as “run”.
 */
export function acceptCommandWhileDown(args: string, pod = ownPod): string {
  if (pod === null || pod.isMaintenance) return `\`${acceptCommand(args, pod)}\``;
  return `\`${acceptCommand(args, { ...pod, isMaintenance: true })}\` with the chart's maintenance.enabled=true`;
}
