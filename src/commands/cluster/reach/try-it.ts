// Builds the `exec` commands that try a connection from the calling pod. They are ordinary requests, for approval.
import type { ClusterInfo } from "../../../core/ports/clusters.ts";
import type { Choice } from "../../../core/refusal.ts";
import { checkCommandWords, spellShellWords } from "../../../core/verbs/verbatim.ts";
import type { WantedPort } from "./destination.ts";

const timeoutSeconds = 5;

/** Nothing in such a host has a meaning to a shell, and it can't be taken for a flag. */
const safeHost = /^[a-z0-9_:][a-z0-9_.:-]*$/;

/**
 * Debian, Ubuntu and UBI images have bash but no nc. Alpine and BusyBox have nc but no bash. `curl` and `wget` would
 * add no common image, and fail on ports that don't speak HTTP.
 */
function connectScript(host: string, port: number): string {
  const withBash = `timeout ${timeoutSeconds} bash -c ": </dev/tcp/${host}/${port}"`;
  const withNc = `nc -z -w ${timeoutSeconds} ${host} ${port}`;
  return `if command -v bash >/dev/null; then ${withBash}; else ${withNc}; fi && echo connected`;
}

/** Only TCP has a handshake that shows whether it worked. */
export function tryCommands(
  { podCommands }: ClusterInfo,
  from: string,
  { host, port, protocol }: WantedPort & { readonly host: string },
): readonly Choice[] {
  const isTcp = (protocol ?? "TCP") === "TCP";
  if (podCommands?.free !== true || !isTcp || typeof port !== "number" || !safeHost.test(host)) return [];
  const words = ["sh", "-c", connectScript(host, port)];
  if (checkCommandWords(words) !== null) return [];
  const command = spellShellWords(words);
  // An image without a shell needs an ephemeral container, which shares the pod's network.
  const images = podCommands.images.filter((image) => /^[\w][\w./:@-]*$/.test(image)).slice(0, 2);
  return [
    { label: "Try it from the pod", command: `exec ${from} -- ${command}` },
    ...images.map((image) => ({
      label: `Try it with ${image.replace(/@.*/, "").split("/").at(-1)?.slice(0, 40)}`,
      command: `exec ${from} --image ${image} -- ${command}`,
    })),
  ];
}
