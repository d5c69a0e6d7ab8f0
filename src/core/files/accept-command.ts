// Words the command `countersign accept` as the admin must type it: on a machine, or by `kubectl exec` for a pod.

export interface OwnPod {
  readonly namespace: string;
  /** The bot's Deployment. */
  readonly deployment: string;
  /** This is the pod that the chart runs in the bot's place. */
  readonly isMaintenance: boolean;
}

export const programInImage = "/app/dist/src/cli.js";

let ownPod: OwnPod | null = null;

/** Called once, before any command runs. */
export function setOwnPod(pod: OwnPod | null): void {
  ownPod = pod;
}

/** `words` follow `accept`. */
export function acceptCommand(words: string, pod = ownPod): string {
  const accept = `accept ${words}`.trim();
  if (pod === null) return `countersign ${accept}`;
  const deployment = pod.isMaintenance ? `${pod.deployment}-maintenance` : pod.deployment;
  return `kubectl -n ${pod.namespace} exec deployment/${deployment} -- node ${programInImage} ${accept}`;
}

/**
 * The command to use when the bot does not start, so that `kubectl exec` can't reach its pod. The text follows a verb
 * such as “run”.
 */
export function acceptCommandWhileDown(words: string, pod = ownPod): string {
  if (pod === null || pod.isMaintenance) return `\`${acceptCommand(words, pod)}\``;
  return `\`${acceptCommand(words, { ...pod, isMaintenance: true })}\` with the chart's maintenance.enabled=true`;
}
