// Lists Flux's resources, by the words that its command line has for them.

/** Choices have `|` between them. */
export const fluxResourceByWords: ReadonlyMap<string, string> = new Map([
  ["source|sources git", "gitrepositories.source.toolkit.fluxcd.io"],
  ["source|sources oci", "ocirepositories.source.toolkit.fluxcd.io"],
  ["source|sources helm", "helmrepositories.source.toolkit.fluxcd.io"],
  ["source|sources chart", "helmcharts.source.toolkit.fluxcd.io"],
  ["source|sources bucket", "buckets.source.toolkit.fluxcd.io"],
  ["kustomization|kustomizations|ks", "kustomizations.kustomize.toolkit.fluxcd.io"],
  ["helmrelease|helmreleases|hr", "helmreleases.helm.toolkit.fluxcd.io"],
  ["image|images repository", "imagerepositories.image.toolkit.fluxcd.io"],
  ["image|images policy", "imagepolicies.image.toolkit.fluxcd.io"],
  ["image|images update", "imageupdateautomations.image.toolkit.fluxcd.io"],
  ["alert|alerts", "alerts.notification.toolkit.fluxcd.io"],
  ["alert-provider|alert-providers", "providers.notification.toolkit.fluxcd.io"],
  ["receiver|receivers", "receivers.notification.toolkit.fluxcd.io"],
]);

export const fluxResources: readonly string[] = [...fluxResourceByWords.values()];
