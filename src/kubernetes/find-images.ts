// Finds the container images that an object names, in pod templates and in custom resources.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../core/json/json.ts";
import { listContainers } from "../core/kube/containers.ts";

/** Returns the images as they are typed after `set image`: `NAME=IMAGE`, with `*` if no container is named. */
export function findImages(object: JsonObject): readonly string[] {
  return [...new Set(imagesIn(object.spec, "spec"))];
}

function imagesIn(value: Json | undefined, key: string): readonly string[] {
  if (Array.isArray(value)) return listAt(value).flatMap((item) => imagesIn(item, key));
  if (!isJsonObject(value)) return [];
  return [...ownImages(value, key), ...Object.entries(value).flatMap(([inner, child]) => imagesIn(child, inner))];
}

function ownImages(map: JsonObject, key: string): readonly string[] {
  const name = textAt(map, "name");
  const container = /containers$/i.test(key) ? name : key === "driver" || key === "executor" ? key : "*";
  const images = [
    textAt(map, "image"),
    // CloudNativePG.
    textAt(map, "imageName"),
    // Helm values, in a HelmRelease or an Application.
    key === "image" ? imageName(textAt(map, "repository"), map.tag, map.digest) : "",
    key === "parameters" && /(^|\.)image\.tag$/.test(name) ? imageName("", map.value) : "",
    key === "parameters" && /(^|\.)image(\.repository)?$/.test(name) ? textAt(map, "value") : "",
    // Kustomize, as Flux and as Argo CD write it.
    key === "images" ? imageName(textAt(map, "newName") || name, map.newTag, map.digest) : "",
    ...listAt(map, "images").map((item) => textAt(item).replace(/^.*=/, "")),
  ];
  return images.filter((image) => image !== "").map((image) => `${container}=${image}`);
}

function imageName(repository: string, tag: Json | undefined, digest?: Json): string {
  const part = (sign: string, value: Json | undefined) =>
    (typeof value === "string" && value !== "") || typeof value === "number" ? `${sign}${value}` : "";
  return `${repository}${part(":", tag)}${part("@", digest)}`;
}

/** Container → image, with init containers. */
export function imagesOfPodSpec(spec: Json | undefined): ReadonlyMap<string, string> {
  const containers = listContainers(spec, "app-first");
  return new Map(containers.map((container) => [textAt(container, "name"), textAt(container, "image")]));
}

export const imagesOfWorkload = (workload: Json | undefined): ReadonlyMap<string, string> =>
  imagesOfPodSpec(at(workload, "spec", "template", "spec"));

/** The containers whose image a change sets, with that image. */
export function changedImages({
  before,
  after,
}: Readonly<Record<"before" | "after", Json>>): ReadonlyMap<string, string> {
  const old = imagesOfWorkload(before);
  return new Map([...imagesOfWorkload(after)].filter(([name, image]) => old.get(name) !== image));
}
