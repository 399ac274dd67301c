{# Replaces the end tag of an SVG file. It must stay on one line. -#}
<style>:root{ {{- light|safe -}} }
{%- if dark_when == DarkWhen::Targeted -%}
:target{ {{- dark|safe -}} }
{%- else -%}
@media(prefers-color-scheme:dark){:root{ {{- dark|safe -}} }}
{%- endif -%}
</style>
{%- if let Some(metadata) = metadata %}<metadata>{{ metadata|safe }}</metadata>{% endif -%}
</svg>
