// Chooses the images of a promotion from what runs in the previous environment, and describes them for the card.

import { mapAt, textAt } from "../../core/json/json.ts";
import { fullName, type ObjectRef, resourceName } from "../../core/kube/kube.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import type { Build } from "../../features/promotion/model/port.ts";
import { readRunningImages } from "../../features/promotion/model/running.ts";
import { readSource, type Source } from "../../features/promotion/model/source.ts";
import { imagesOfWorkload } from "../../kubernetes/find-images.ts";
import { formatVersion, fullRepository, isSameImage, parseImage } from "../../kubernetes/images.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import type { WorkloadWithRollouts } from "../../kubernetes/live/with-rollouts.ts";

export interface ChosenImages {
  /** Maps each container to its new image. */
  readonly images: ReadonlyMap<string, string>;
  readonly highlights: readonly string[];
  /** It is set if the cluster already runs all of these images. The workload's owner may still lack them. */
  readonly alreadySo?: Refusal;
}

interface Destination {
  readonly live: WorkloadWithRollouts;
  readonly holder: Live;
  /** The environment that the images come from. */
  readonly from: string;
}

export async function chooseImages(
  ports: Pick<Ports, "clusters" | "checks" | "clock" | "promotions">,
  { live, holder, from }: Destination,
): Promise<ChosenImages | Refusal> {
  const { clusters, checks, promotions } = ports;
  const checkReadable = (object: ObjectRef): Refusal | null => {
    const denied = checks.denies("status", [{ kind: "object", object }]);
    if (denied === null) return null;
    const hint = `Details: \`/ops can-i status ${object.cluster}:${object.namespace}/\``;
    return refuse("denied-by-policy", `A promotion shows what runs in ${from}. ${denied}`, hint);
  };
  const workload = { ...live.ref, resource: resourceName(live.ref) };
  const [source, running] = await Promise.all([
    readSource(clusters, { order: promotions.order, workload, environment: from, checkReadable }),
    readRunningImages(clusters, live),
  ]);
  if (isRefusal(source)) return source;
  // The destination may be broken, which is a good reason to promote. Its pod template's images are used then.
  const templateImages = imagesOfWorkload(holder.object);
  const current = isRefusal(running) ? templateImages : running.images;
  const shared = [...source.images].filter(([name]) => current.has(name));
  const images = new Map(
    shared.filter(([name, image]) =>
      [templateImages, current].every((old) => !isSameImage(image, old.get(name) ?? "")),
    ),
  );
  const [name, hint] = [fullName(live.ref), `What runs where: \`/ops versions ${live.ref.name}\``];
  if (shared.length === 0)
    return refuse("not-promotable", `No container of ${name} has the name of one in ${from}.`, hint);
  const health = formatHealth(source, { from, now: ports.clock.now() });
  if (images.size === 0)
    return {
      images: new Map([...templateImages].filter(([container]) => source.images.has(container))),
      highlights: [health],
      alreadySo: refuse("already-so", `${name} already runs what runs in ${from}.`, hint),
    };
  // The annotations describe the workload's own program, which is in its first container.
  const [mainContainer] = current.keys();
  const commits = [...images].map(([container, image]) => {
    const build = (workload: Live, ref: string): Build => ({
      image: ref,
      annotations: container === mainContainer ? buildAnnotations(workload) : {},
    });
    return promotions.commitLines(live.ref, {
      from: build(holder, current.get(container) ?? ""),
      to: build(source.holder, image),
    });
  });
  return {
    images,
    highlights: [health, ...sourceWarnings(source, current, images), ...(await Promise.all(commits)).flat()],
  };
}

function buildAnnotations({ object }: Live): Build["annotations"] {
  const all = {
    ...mapAt(object, "metadata", "annotations"),
    ...mapAt(object, "spec", "template", "metadata", "annotations"),
  };
  return Object.fromEntries(Object.entries(all).map(([key, value]) => [key, textAt(value)]));
}

function formatHealth({ names, healthySince }: Source, { from, now }: { from: string; now: number }): string {
  const where = `${from} (${names.join(", ")})`;
  if (healthySince === null) return `Ready in ${where}, but its pods do not say since when.`;
  return `Healthy in ${where} for ${formatDuration(now - healthySince).replace(/(?<=[dhm])\d+s$/, "")} when requested.`;
}

function sourceWarnings(
  source: Source,
  now: ChosenImages["images"],
  images: ChosenImages["images"],
): readonly string[] {
  return [...source.images].flatMap(([name, image]) => {
    const old = now.get(name);
    if (old === undefined) return [`The container ${name} is not promoted: the destination has none of that name.`];
    if (!images.has(name)) return [];
    return [
      ...(parseImage(image).digest === ""
        ? [`${formatVersion(image)} is not pinned: its pods report no usable digest.`]
        : []),
      ...(fullRepository(image) === fullRepository(old)
        ? []
        : [`${name} gets another repository: ${fullRepository(image)}.`]),
    ];
  });
}
