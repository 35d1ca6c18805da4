# Used by .ci/site. The navigation comes from docs/README.md, see hooks.py.
site_name: KV Server
docs_dir: ..
exclude_docs: /cluster-sample/
site_dir: ../../target/site/html
use_directory_urls: false
hooks: [hooks.py]
extra_css: [assets/style.css]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  logo: assets/icon.svg
  favicon: assets/icon.svg
  features: [navigation.tabs, navigation.footer, content.code.copy, search.highlight, toc.follow]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: custom
      accent: custom
      toggle: {icon: material/weather-night, name: Dark colors}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: custom
      accent: custom
      toggle: {icon: material/weather-sunny, name: Light colors}

plugins:
  - search:
      # Also finds the parts of a property or a path.
      separator: '[\s\-.,;:=/()@]+'
      # By default, one word of the query in a heading counts more than all of them in a text.
      fields:
        title: {boost: 4}

markdown_extensions:
  - toc:
      permalink: true
      # The anchors of GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.magiclink
  - pymdownx.saneheaders
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
