package dev.likewise.node.json;

import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.NullValueProvider;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.AccessPattern;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules for reading records for which Jackson has no setting. No component is ever {@code null}.
 *
 * <ul>
 *   <li>A missing {@code Optional} or list is empty, a missing primitive is zero or false, and every other component is
 *       required. {@code @JsonProperty} changes this with {@code required}, or a {@code defaultValue} for a
 *       {@code long} or an enum.
 *   <li>A JSON {@code null} counts as missing. With {@code FAIL_ON_NULL_CREATOR_PROPERTIES} it is rejected, unless
 *       the component has {@code @JsonSetter(nulls = AS_EMPTY)}.
 *   <li>An unknown field is skipped or rejected at once. Jackson would buffer it until the record is complete.
 * </ul>
 */
final class StrictRecords extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    static SimpleModule module() {
        return new SimpleModule()
                .setDeserializerModifier(new StrictRecords())
                .addDeserializer(long.class, new WholeNumber())
                .addDeserializer(Long.class, new WholeNumber())
                .addDeserializer(double.class, new FiniteNumber())
                .addDeserializer(Double.class, new FiniteNumber());
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription type, BeanDeserializerBuilder builder) {
        ValueInstantiator constructor = builder.getValueInstantiator();
        if (constructor.canCreateFromObjectWith()) {
            // Jackson's own deserializers also replace the elements of this array.
            SettableBeanProperty[] components = constructor.getFromObjectArguments(config);
            for (int i = 0; i < components.length; i++) {
                components[i] = components[i].withNullProvider(new NoValue(components[i]));
                builder.addOrReplaceProperty(components[i], true);
                builder.addIncludable(components[i].getName());
            }
        }
        return builder;
    }

    /** Accepts exactly the lowercase names, whereas Jackson would trim the text. */
    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription description, JsonDeserializer<?> standard) {
        Map<String, Object> constants = Stream.<Object>of(type.getRawClass().getEnumConstants())
                .collect(Collectors.toMap(
                        constant -> Json.MAPPER.convertValue(constant, String.class), constant -> constant));
        return new JsonDeserializer<>() {
            @Override
            public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
                Object constant = in.hasToken(JsonToken.VALUE_STRING) ? constants.get(in.getText()) : null;
                return constant != null ? constant : context.handleUnexpectedToken(type, in);
            }
        };
    }

    /** Handles a component that is null or missing, which Jackson's own settings do not tell apart. */
    private record NoValue(SettableBeanProperty component) implements NullValueProvider {
        @Override
        public Object getNullValue(DeserializationContext context) throws JsonMappingException {
            JavaType type = component.getType();
            return component.getMetadata().getValueNulls() == Nulls.AS_EMPTY
                            || !context.isEnabled(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    ? getAbsentValue(context)
                    : context.reportInputMismatch(type.isReferenceType() ? type.getContentType() : type, "null");
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            JavaType type = component.getType();
            if (component.getMetadata().hasDefaultValue()) {
                String text = component.getMetadata().getDefaultValue();
                return type.isEnumType() ? Json.MAPPER.convertValue(text, type) : Long.valueOf(text);
            } else if (type.isPrimitive()) {
                return ClassUtil.defaultValue(type.getRawClass());
            } else if (type.hasRawClass(Optional.class)) {
                return Optional.empty();
            }
            return type.hasRawClass(List.class) ? List.of() : context.reportInputMismatch(component, "missing");
        }

        @Override
        public AccessPattern getNullAccessPattern() {
            return AccessPattern.DYNAMIC;
        }
    }

    /** Accepts {@code 1.0} and {@code 1e3} but not {@code 1.5}, as JSON Schema does. */
    private static final class WholeNumber extends JsonDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser in, DeserializationContext context) throws IOException {
            try {
                return in.currentToken().isNumeric()
                        ? in.getDecimalValue().longValueExact()
                        : context.<Long>reportInputMismatch(Long.class, "not a number");
            } catch (ArithmeticException | NumberFormatException e) {
                return context.reportInputMismatch(Long.class, "fractional or out of range");
            }
        }
    }

    /** Rejects {@code "NaN"} and {@code 1e999}, which Jackson accepts. */
    private static final class FiniteNumber extends JsonDeserializer<Double> {
        @Override
        public Double deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return in.currentToken().isNumeric() && Double.isFinite(in.getDoubleValue())
                    ? in.getDoubleValue()
                    : context.<Double>reportInputMismatch(Double.class, "not a finite number");
        }
    }
}
