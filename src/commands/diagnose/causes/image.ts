// Finds images that can't be pulled, and classifies the failure by the registry's error message.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { shortImage } from "../../../kubernetes/images.ts";
import type { Cause } from "../cause.ts";
import { containersOf } from "../containers.ts";
import { nameOf } from "../named.ts";
import { groupPodsBySymptom, isWanted, onWorkload, problemSince } from "../pod-groups.ts";
import { missingPullSecret } from "../pull-secret.ts";
import { releaseBehind, rollbackSteps } from "../release.ts";
import type { World } from "../world.ts";

const waitsForImage: ReadonlySet<string> = new Set([
  "ImagePullBackOff",
  "ErrImagePull",
  "ErrImageNeverPull",
  "InvalidImageName",
  "ImageInspectError",
]);

/** What container runtimes say, most certain first. */
const pullErrors = {
  denied: /pull access denied|insufficient_scope|authorization failed|unauthorized|\b40[13]\b|authentication required/i,
  limited: /toomanyrequests|rate limit|\b429\b/i,
  unreachable: /no such host|timeout|i\/o|connection refused|deadline exceeded|TLS|x509|\b50[0234]\b/i,
  missing: /not found|manifest unknown|name unknown|invalid reference|couldn't parse image|InvalidImageName/i,
} as const;
type PullError = keyof typeof pullErrors;
type Why = PullError | "no secret";

function symptomOf(world: World, pod: KubeObject) {
  if (!isWanted(pod)) return null;
  const container = containersOf(pod).find((one) => waitsForImage.has(one.waits));
  if (container === undefined) return null;
  const image = textAt(container.spec, "image");
  const told = world
    .events(nameOf(pod))
    .map((event) => textAt(event, "message"))
    .filter((text) => text.includes(image) && /failed to pull|error/i.test(text));
  const said =
    [container.waitsBecause, ...told].find((text) => reasonOf(text, image) !== null) ?? container.waitsBecause;
  const since = problemSince(world, pod, ["Failed", "BackOff", "InspectFailed"]);
  const why = reasonOf(said, image) ?? (container.waits === "InvalidImageName" ? "missing" : null);
  const secret = why === "denied" ? missingPullSecret(world, pod) : null;
  return {
    key: image,
    since,
    image,
    said,
    secret,
    why: secret === null ? why : ("no secret" as const),
  };
}

/** Ignores the image's name and URL, so that the tag 1.0.403 is not read as HTTP 403. */
function reasonOf(text: string, image: string): PullError | null {
  const answer = text.replaceAll(/https?:\/\/\S+/g, "").replaceAll(image, "");
  return (Object.keys(pullErrors) as readonly PullError[]).find((why) => pullErrors[why].test(answer)) ?? null;
}

type ImageCause = Pick<Cause, "slug" | "means" | "fix"> & {
  readonly why: Why | null;
  readonly says: (image: string, secret: string) => string;
};

const imageCause = ({ why, says, ...words }: ImageCause): Cause => ({
  ...words,
  layer: "image",
  shownBy: "The container runtime's own words in the pod's status and events.",
  find: (world) =>
    groupPodsBySymptom(world, (pod) => {
      const sign = symptomOf(world, pod);
      return sign?.why === why ? sign : null;
    }).map((group) => {
      const release = releaseBehind(world, group);
      const { image, said, secret } = group.sign;
      const name = secret?.object.name ?? "";
      return {
        ...onWorkload(group),
        ...(secret === null ? {} : { object: secret.object }),
        says: says(shortImage(image), name),
        evidence: [
          { says: said || `Its pods wait for the image ${image}.`, weight: 85 },
          ...(secret?.evidence ?? []),
          ...(release?.evidence ?? []),
        ],
        next: [
          ...(name === ""
            ? []
            : [{ kind: "edit" as const, says: `Create the Secret ${name} with the registry's password.` }]),
          ...rollbackSteps(release, group.workload),
          { kind: "run", label: "Events", verb: "events", on: nameOf(group.workload) },
        ],
      };
    }),
});

export const imageCauses: readonly Cause[] = [
  imageCause({
    slug: "image-not-found",
    why: "missing",
    means: "The registry has no image of this name and tag.",
    fix: "Correct the name or the tag, or push the image. If it began with a release, roll back.",
    says: (image) => `The registry has no image ${image}`,
  }),
  imageCause({
    slug: "image-pull-denied",
    why: "denied",
    means: "The registry refuses the image to this cluster: the pull secret is wrong or expired, or none is named.",
    fix: "Renew the pull secret that the pod or its service account names.",
    says: (image) => `The registry refuses the image ${image}: its pull secret is missing or wrong`,
  }),
  imageCause({
    slug: "pull-secret-missing",
    why: "no secret",
    means: "The registry refuses the image, because the Secret with its password does not exist.",
    fix: "Create the Secret that imagePullSecrets names, in the pod's own namespace.",
    says: (image, secret) => `The registry refuses the image ${image}: the pull secret ${secret} does not exist`,
  }),
  imageCause({
    slug: "image-pull-limited",
    why: "limited",
    means: "The registry allows no more pulls for now.",
    fix: "Wait, sign in to the registry with a pull secret, or use a mirror.",
    says: (image) => `The registry limits pulls, so the image ${image} can't be fetched now`,
  }),
  imageCause({
    slug: "registry-unreachable",
    why: "unreachable",
    means: "Nodes can't reach the registry.",
    fix: "See whether the registry is up, and whether its name resolves on the nodes.",
    says: (image) => `The registry of ${image} does not answer`,
  }),
  imageCause({
    slug: "image-not-pulled",
    why: null,
    means: "A node can't fetch or read a container's image, for a reason that it does not say.",
    fix: "Read the pod's events.",
    says: (image) => `The image ${image} can't be fetched`,
  }),
];
