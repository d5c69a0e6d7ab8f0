// Layouts with plain manifests, after argocd-example-apps' guestbook and sock-shop. They need no program.
import { parse } from "yaml";
import { argo, deployment, image, type Row, replicas, service, variable } from "../layout.ts";

const app = argo("web", "web");
const web = deployment("web", "shop/web:1.0");
const set = [image("shop/web:1.1")];
const newTag = ["-          image: shop/web:1.0", "+          image: shop/web:1.1"];
const newAnchor = newTag.map((line) => line.replace("image:", "image: &image"));
const sidecar = (written: string) => `        - name: proxy\n          image: ${written}\n`;
const indented = (text: string) => text.trimEnd().replaceAll("\n", "\n    ");

export const plainRows: readonly Row[] = [
  {
    name: "a file for each object",
    files: { "web/deployment.yaml": web, "web/service.yaml": service },
    app,
    set,
    gives: { "web/deployment.yaml": newTag },
  },
  {
    name: "several documents, of which two have the same count",
    files: {
      "web/all.yaml": [
        "",
        deployment("web-admin", "shop/web:1.0"),
        service,
        deployment("web", "shop/web:1.0", "2  # peak"),
      ].join("---\n"),
    },
    app,
    set: [replicas(0)],
    gives: { "web/all.yaml": ["-  replicas: 2  # peak", "+  replicas: 0  # peak"] },
  },
  {
    name: "a List",
    files: {
      "web/list.yaml": `apiVersion: v1\nkind: List\nmetadata: {}\nitems:\n  - ${indented(service)}\n  - ${indented(web)}\n`,
    },
    app,
    set: [replicas(3)],
    gives: { "web/list.yaml": ["-      replicas: 2", "+      replicas: 3"] },
  },
  {
    name: "JSON",
    files: { "web/web.json": JSON.stringify(parse(web), null, 1) },
    app,
    set,
    gives: { "web/web.json": ['-      "image": "shop/web:1.0"', '+      "image": "shop/web:1.1"'] },
  },
  {
    name: "a byte order mark, CRLF, and no count yet",
    files: { "web/web.yaml": `\uFEFF${deployment("web", "'shop/web:1.0'", null).replaceAll("\n", "\r\n")}` },
    app,
    set: [image("shop/web:1.1"), replicas(3)],
    gives: {
      "web/web.yaml": ["-          image: 'shop/web:1.0'", "+          image: 'shop/web:1.1'", "+  replicas: 3"],
    },
    renders: 3,
  },
  {
    name: "a rollback of the image and a variable",
    files: {
      "web/web.yaml": deployment(
        "web",
        "shop/web:1.0",
        2,
        "          env:\n            - {name: CACHE, value: lru}\n            - {name: MODE, value: lru}\n",
      ),
    },
    app,
    set: [image("shop/web:1.1"), variable("CACHE", "lru"), variable("MODE", "off")],
    gives: {
      "web/web.yaml": [
        ...newTag,
        "-            - {name: MODE, value: lru}",
        '+            - {name: MODE, value: "off"}',
      ],
    },
    renders: 3,
  },
  {
    name: "an alias whose anchor another container has",
    files: { "web/web.yaml": deployment("web", "&image shop/web:1.0", 2, sidecar("*image")) },
    app,
    set: [image("shop/web:1.1", "proxy")],
    gives: { "web/web.yaml": newAnchor },
    renders: 3,
  },
  {
    name: "an anchor that another container uses",
    files: { "web/web.yaml": deployment("web", "&image shop/web:1.0", 2, sidecar("*image")) },
    app,
    set,
    gives: { "web/web.yaml": newAnchor },
    renders: 3,
  },
  {
    name: "two containers with one anchor get different images",
    files: { "web/web.yaml": deployment("web", "&image shop/web:1.0", 2, sidecar("*image")) },
    app,
    set: [...set, image("shop/web:1.2", "proxy")],
    gives: { "web/web.yaml": [...newAnchor, "-          image: *image", "+          image: shop/web:1.2"] },
    renders: 5,
  },
  { name: "the value is there already", files: { "web/web.yaml": web }, app, set: [replicas(2)], gives: /^already-so/ },
  {
    name: "Git lacks the workload",
    files: { "web/service.yaml": service },
    app,
    set,
    gives: /does not render Deployment shop\/web/,
  },
  {
    name: "the workload is there twice, and Argo CD takes the later one",
    files: { "web/a.yaml": web, "web/b.yaml": web },
    app,
    set,
    gives: { "web/b.yaml": newTag },
    renders: 3,
  },
  {
    name: "a link to another environment's file",
    files: { "staging/web.yaml": web, "web/web.yaml": { linkTo: "../staging/web.yaml" } },
    app,
    set,
    gives: /staging\/web.yaml at \S+ changes a base/,
  },
  {
    name: "a file in Latin-1",
    files: { "web/web.yaml": Buffer.from(`# Müller\n${web}`, "latin1") },
    app,
    set,
    gives: /UTF-8/,
  },
  {
    name: "an autoscaler has the count",
    files: {
      "web/web.yaml": deployment("web", "shop/web:1.0", null),
      "web/hpa.yaml":
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\nspec:\n  scaleTargetRef: {kind: Deployment, name: web}\n",
    },
    app,
    set: [replicas(3)],
    gives: /to an autoscaler/,
  },
  {
    name: "a marker of Flux's image automation",
    files: { "web/web.yaml": deployment("web", 'shop/web:1.0 # {"$imagepolicy": "flux-system:web"}') },
    app,
    set,
    gives: /^owner-reverts: Flux's image automation sets the image/,
  },
  {
    name: "an annotation of Argo CD Image Updater",
    files: { "web/web.yaml": web },
    app: {
      ...app,
      object: {
        ...app.object,
        metadata: {
          name: "web",
          annotations: { "argocd-image-updater.argoproj.io/image-list": "a=redis, b=shop/web:~1" },
        },
      },
    },
    set,
    gives: /^owner-reverts: Argo CD Image Updater/,
  },
];
