{#- The text of a field whose format is `html` is HTML, so plain text is escaped twice. -#}
<?xml version="1.0" encoding="UTF-8"?>
<quiz>
{% for category in categories -%}
<question type="category"><category><text>top/Faultscope/{{ category.path }}</text></category></question>
{% for question in category.questions -%}
<question type="{% if question.is_single.is_some() %}multichoice{% else %}numerical{% endif %}">
<name><text>{{ question.name }}</text></name>
<questiontext format="html"><text>{{ question.html }}</text>{# -#}
<file name="figure.svg" path="/" encoding="base64">{{ question.svg_base64 }}</file></questiontext>
<generalfeedback format="html"><text>{{ question.feedback_html }}</text></generalfeedback>
<defaultgrade>1</defaultgrade>
{% if let Some(is_single) = question.is_single -%}
<single>{{ is_single }}</single><shuffleanswers>false</shuffleanswers><answernumbering>none</answernumbering>{# -#}
<showstandardinstruction>0</showstandardinstruction>
{% endif -%}

{%- for answer in question.answers -%}
<answer fraction="{{ answer.percent }}"
{%- if question.is_single.is_some() %} format="html"><text>&lt;p&gt;{{ answer.text|escape|escape }}&lt;/p&gt;</text>
{%- else -%}
><text>{{ answer.text }}</text><tolerance>0</tolerance>
{%- endif -%}
<feedback format="html"><text>{{ answer.feedback|escape|escape }}</text></feedback></answer>
{% endfor -%}
</question>
{% endfor -%}
{%- endfor -%}
</quiz>

